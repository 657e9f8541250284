/** Token renewal and storage, against a fake server and a fake `localStorage`. */
import assert from "node:assert/strict";
import { test } from "node:test";

const KEY = "hubbub.refresh";
const tokens = (n, seconds = 900) => Response.json({ access_token: `a${n}`, refresh_token: `r${n}`, expires_in: seconds });
const unauthorized = () => Response.json({ error: { code: "unauthorized", message: "no" } }, { status: 401 });
let loads = 0;

/** Loads a fresh copy of the module with the refresh token `r0` stored. The server gives `answers` in order. */
async function setUp(...answers) {
    const stored = new Map([[KEY, "r0"]]);
    const requests = [];
    const storage = {
        getItem: (key) => stored.get(key) ?? null,
        setItem: (key, value) => stored.set(key, value),
        removeItem: (key) => stored.delete(key),
    };
    Object.defineProperty(globalThis, "localStorage", { value: storage, configurable: true });
    globalThis.fetch = async (path, { body, headers }) => {
        requests.push(`${path} ${headers.authorization ?? JSON.parse(body).refresh_token}`);
        return answers.shift();
    };
    return { api: await import(`../js/api.js?${++loads}`), stored, storage, requests };
}

test("concurrent calls share one refresh", async () => {
    const { api, stored, requests } = await setUp(tokens(1), Response.json(1), Response.json(2));
    await Promise.all([api.call("GET", "/a"), api.call("GET", "/b")]);
    assert.deepEqual(requests, ["/v1/auth/refresh r0", "/v1/a Bearer a1", "/v1/b Bearer a1"]);
    assert.equal(stored.get(KEY), "r1");
});

test("expired access token is renewed with the refresh token that another tab stored", async () => {
    const { api, stored, requests } = await setUp(tokens(1, 0), Response.json(1), tokens(6), Response.json(2));
    await api.call("GET", "/a");
    stored.set(KEY, "r5");
    await api.call("GET", "/b");
    assert.deepEqual(requests.slice(2), ["/v1/auth/refresh r5", "/v1/b Bearer a6"]);
});

test("rejected access token is renewed and the call is repeated", async () => {
    const { api, requests } = await setUp(tokens(1), unauthorized(), tokens(2), Response.json("done"));
    assert.equal(await api.call("GET", "/a"), "done");
    assert.equal(requests.at(-1), "/v1/a Bearer a2");
});

test("rejected refresh token signs the user out", async () => {
    const { api } = await setUp(unauthorized());
    await assert.rejects(api.call("GET", "/a"), { code: "signed_out" });
    assert.equal(api.isSignedIn(), false);
});

test("proxy's error page does not sign the user out", async () => {
    const { api } = await setUp(new Response("<h1>Bad gateway</h1>", { status: 502 }));
    await assert.rejects(api.call("GET", "/a"), { code: "offline" });
    assert.equal(api.isSignedIn(), true);
});

test("when storage is full, the new refresh token stays in memory and the old one is removed", async () => {
    const { api, stored, storage } = await setUp(tokens(1), Response.json(1));
    storage.setItem = () => assert.fail("full");
    await api.call("GET", "/a");
    assert.deepEqual([api.load(KEY), stored.has(KEY)], ["r1", false]);
});

test("list is read to its last page", async () => {
    const pages = [{ items: [1], next: "c" }, { items: [2], next: null }].map((page) => Response.json(page));
    const { api, requests } = await setUp(tokens(1), ...pages);
    assert.deepEqual(await api.list("/a"), [1, 2]);
    assert.equal(requests.at(-1), "/v1/a?limit=100&cursor=c Bearer a1");
});
