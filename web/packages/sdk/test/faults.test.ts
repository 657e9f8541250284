/** Faulty servers, storages and clocks. */

import { expect, test, vi } from "vitest";
import { Client, type ClientOptions, memoryStorage } from "../src/index.ts";
import { FakeSocket, type Frame, HELLO, ManualTimers, settled } from "./fakes.ts";

const PERSON = { id: "me", name: "ada", display: "Ada", avatar: null, created_at: HELLO.time };
const SIGNED_IN = { user: PERSON, access_token: "T", refresh_token: "R", expires_in: 900 };

/** A client whose server gives each request the next of these answers, and then the last one again. */
function asking(...answers: (Response | Error)[]) {
    const paths: string[] = [];
    const client = new Client({
        url: "http://node",
        cookies: false,
        fetch: async (path) => {
            paths.push(String(path).slice("http://node".length));
            const answer = answers.length > 1 ? answers.shift() : answers[0];
            if (answer instanceof Response) return answer.clone();
            throw answer;
        },
    });
    client.api.useToken("T");
    return { client, api: client.api, paths };
}

const json = (body: unknown, status = 200) => new Response(JSON.stringify(body), { status });
const refusalOf = (asked: Promise<unknown>) =>
    asked.then(
        () => null,
        ({ code, retryAfterMs, retryable }) => ({ code, retryAfterMs, retryable }),
    );

test.each([
    ["the page of a hotel's network", new Response("<html>Welcome!")],
    ["nothing", new Response("")],
    ["no network", new TypeError("Failed to fetch")],
])("%s as a response counts as offline", async (_, answer) => {
    const { api } = asking(answer);
    const offline = { code: "offline", retryable: true };
    expect(await refusalOf(api.call("GET", "/v1/users/@me"))).toMatchObject(offline);
    expect(await refusalOf(api.signIn({ name: "ada", password: "…" }))).toMatchObject(offline);
});

test("proxy error is mapped by status, and its retry delay is respected", async () => {
    const busy = (status: number) => new Response("<h1>Slow down", { status, headers: { "retry-after": "7" } });
    const { api } = asking(busy(429), busy(503), json({ error: "no" }, 403), json({ items: [] }));
    const get = () => refusalOf(api.call("GET", "/v1/communities"));
    expect(await get()).toEqual({ code: "rate_limited", retryAfterMs: 7_000, retryable: true });
    expect(await get()).toEqual({ code: "unavailable", retryAfterMs: 7_000, retryable: true });
    expect(await get()).toMatchObject({ code: "internal", retryable: false });
    expect(await get()).toBeNull();
});

test("only a Hubbub server ends a session", async () => {
    const { api } = asking(json(SIGNED_IN), new Response("Log in to the Wi-Fi", { status: 403 }));
    await api.signIn({ name: "ada", password: "…" });
    expect(await refusalOf(api.token(true))).toMatchObject({ code: "internal" });
    expect(await api.token()).toBe("T");
});

test("session renews when Web Locks are blocked", async () => {
    const locks = { request: () => Promise.reject(new Error("SecurityError")) } as unknown as LockManager;
    const client = new Client({ url: "http://node", cookies: true, locks, fetch: async () => json(SIGNED_IN) });
    expect(await client.api.token()).toBe("T");
});

/** Tabs: clients that share one storage. The server leaves it to the test to answer `send`. */
function tabs() {
    const storage = memoryStorage();
    const timers = new ManualTimers();
    const sent: Frame[] = [];
    const open = async (options: Partial<ClientOptions> = {}, { waitsForStorage = true } = {}) => {
        const sockets: FakeSocket[] = [];
        const client = new Client({
            url: "http://node",
            cookies: false,
            storage,
            timers,
            now: () => timers.now,
            fetch: async (path) => json(String(path).endsWith("@me") ? PERSON : { items: [], next: null }),
            makeSocket: () => {
                const socket = new FakeSocket();
                socket.answer = (frame) => {
                    if (frame.op === "identify") return { ok: { session: "S", user: PERSON } };
                    if (frame.op !== "send") return { ok: {} };
                    sent.push(frame);
                    return undefined;
                };
                sockets.push(socket);
                return socket;
            },
            ...options,
        });
        client.api.useToken("T");
        await vi.dynamicImportSettled();
        if (waitsForStorage) await client.loaded;
        client.start();
        const socket = () => sockets.at(-1) as FakeSocket;
        const come = async () => {
            socket().say(HELLO);
            await settled();
        };
        await come();
        await timers.pass(1_500);
        return { client, socket, come, unsent: () => client.timelines.get("r").outgoing.map(({ text }) => text) };
    };
    return { open, timers, sent, storage };
}

test("draft reaches other tabs without overwriting their own changes", async () => {
    const { open, timers } = tabs();
    const [one, other] = [await open(), await open()];
    one.client.drafts.set("r", "half a thou");
    await timers.pass(1_500);
    expect(other.client.drafts.of("r").get()).toBe("half a thou");
    other.client.drafts.set("r", "something else");
    one.client.drafts.set("r", "half a thought");
    one.client.save();
    await settled();
    expect(other.client.drafts.of("r").get()).toBe("something else");
});

test("text typed before a slow storage has restored the draft is appended to it", async () => {
    const { open, timers, storage } = tabs();
    const before = await open();
    before.client.drafts.set("r", "from yesterday");
    await timers.pass(1_500);
    before.client.stop();

    let release = () => {};
    const released = new Promise<void>((resolve) => {
        release = resolve;
    });
    const get = (key: string) => released.then(() => storage.get(key));
    const { client } = await open({ storage: { ...storage, get } }, { waitsForStorage: false });
    client.drafts.set("r", "and today");
    await timers.pass(1_500);
    release();
    await client.loaded;
    expect(client.drafts.of("r").get()).toBe("from yesterday\nand today");
    await timers.pass(1_500);
    expect(await storage.get("me/draft/r")).toBe("from yesterday\nand today");
});

test("message that was discarded in one tab is not sent by another", async () => {
    const { open, timers, sent } = tabs();
    const one = await open();
    one.socket().lose(1006);
    const key = one.client.send("r", "better not");
    await settled();
    const other = await open();
    other.socket().lose(1006);
    await settled();
    expect(other.unsent()).toEqual(["better not"]);
    const before = sent.length;
    one.client.discard("r", key);
    await timers.pass(1_000);
    await other.come();
    expect([other.unsent(), sent.length - before]).toEqual([[], 0]);
});

test("drafts survive a sign-out by the server, but not one by the person", async () => {
    const { open, storage } = tabs();
    const { client, socket, come } = await open();
    client.drafts.set("r", "long and good");
    const ended = new Promise((resolve) => void client.on("ended", resolve));
    socket().lose(4010);
    // Without a refresh token there is no other session.
    client.wake();
    await come();
    await ended;
    await settled();
    expect(client.drafts.of("r").get()).toBe("");
    expect((await storage.entries("me/")).map(([key]) => key)).toEqual(["me/draft/r"]);
    client.api.useToken("T");
    client.start();
    await come();
    expect(client.drafts.of("r").get()).toBe("long and good");
    await client.signOut();
    expect(await storage.entries("")).toEqual([]);
});

test("full storage drops cached rooms to keep a draft", async () => {
    const storage = memoryStorage();
    const { set } = storage;
    const isFull = async () => (await storage.entries("me/room/")).length > 0;
    storage.set = async (key, value) => {
        if (value !== undefined && (await isFull())) throw new Error("QuotaExceededError");
        await set(key, value);
    };
    const { open } = tabs();
    const { client } = await open({ storage });
    await set("me/room/r", { messages: [] });
    await set("me/recent", ["r"]);
    const later = await open({ storage });
    later.client.drafts.set("r", "kept");
    later.client.save();
    await settled();
    expect(await storage.get("me/draft/r")).toBe("kept");
    client.stop();
});

test("message that keeps breaking the connection does not block later ones", async () => {
    const { open, sent } = tabs();
    const { client, socket, come, unsent } = await open();
    client.send("r", "DROP TABLE");
    client.send("r", "hello");
    for (let losses = 0; losses < 5; losses++) {
        await settled();
        socket().lose(1006);
        client.wake();
        await come();
    }
    expect(sent.at(-1)?.text).toBe("hello");
    expect(client.timelines.get("r").outgoing[0]).toMatchObject({ text: "DROP TABLE", state: "refused" });
    expect(unsent()).toEqual(["DROP TABLE", "hello"]);
});

test("setting the clock back does not prolong slow mode", async () => {
    const { open, timers } = tabs();
    const { client, socket } = await open();
    client.state.slowUntil.set("r", timers.now + 9_000);
    timers.now -= 86_400_000;
    socket().answer = () => ({ ok: { time: HELLO.time } });
    client.wake();
    await settled();
    expect(client.state.slowUntil.get("r") ?? 0).toBe(0);
    expect(Math.abs(client.serverNow() - Date.parse(HELLO.time))).toBeLessThan(1_000);
});
