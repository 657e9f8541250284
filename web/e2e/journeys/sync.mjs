/** A page's cache stays in sync with the server: offline reactions, deleted messages and cleared storage. */

import assert from "node:assert/strict";
import { WAIT_MS } from "../deadline.mjs";
import { call, until } from "../node.mjs";
import { article, roomLink, sees } from "../room.mjs";
import { hasStored, stored } from "../stage.mjs";

export default async function sync({ node, open, community: { community, people, rooms } }) {
    const as = (name, method, path, body) => call(node.url, people[name].token, method, path, body);
    const { id } = await as("ana", "POST", `/v1/communities/${community.id}/rooms`, { name: "signals" });
    const path = `/rooms/${id}`;
    const say = (name, text) => as(name, "POST", `/v1${path}/messages`, { text });

    // The first author in a room that was opened empty is shown as online.
    let sol = await open("sol", { path, hasServiceWorker: true });
    const yuki = await open("yuki", { path });
    for (const page of [sol, yuki]) await page.getByRole("main").getByRole("textbox").waitFor();
    const { seq } = await say("yuki", "Two flags mean tea.");
    const secret = await say("yuki", "The code is 4711.");
    await article(sol, "Two flags").getByText("Online", { exact: true }).waitFor({ state: "attached" });

    // A reaction made offline outlives a reload, shows in a second tab, and arrives once.
    await as("yuki", "PUT", `/v1${path}/messages/${seq}/reactions/${encodeURIComponent("🍵")}`);
    const tea = (page, pressed) => article(page, "Two flags").getByRole("button", { name: /🍵/, pressed });
    await tea(sol, false).waitFor();
    await until(() => sol.evaluate(hasCachedAllChunks), 3 * WAIT_MS);
    await hasStored(sol, "4711");
    const browser = sol.context();
    await browser.setOffline(true);
    await tea(sol, false).click();
    await hasStored(sol, '"op":"react"');
    await sol.reload();
    const second = await browser.newPage();
    await second.goto(node.url + path);
    for (const page of [sol, second]) await tea(page, true).waitFor();
    await browser.setOffline(false);
    await tea(yuki, true).filter({ hasText: "2" }).waitFor();
    await until(async () => !(await stored(sol)).includes('"op":"react"'));
    const { items } = await as("ana", "GET", `/v1${path}/events?after=${secret.seq}`);
    assert.equal(items.filter(({ by }) => by === people.sol.id).length, 1);

    // A message deleted while the page was closed leaves the cache, even if its room is not opened again.
    await Promise.all([sol.close(), second.close()]);
    await as("yuki", "DELETE", `/v1${path}/messages/${secret.seq}`);
    sol = await browser.newPage();
    await sol.goto(`${node.url}/rooms/${rooms.tides}`);
    await sees(sol, "High water");
    await until(async () => !(await stored(sol)).includes("4711"), 2 * WAIT_MS);

    // Safari clears a site's storage after a week, and leaves its cookies.
    await sol.goto(`${node.url}/appearance.js`);
    await sol.evaluate(() => localStorage.clear());
    await sol.goto(node.url + path);
    await roomLink(sol, "signals").waitFor();

    // Checking for a session cookie causes no error response for a visitor.
    const stranger = await open(null, { path: "/appearance.js" });
    const failed = [];
    stranger.on("response", (response) => response.status() >= 400 && failed.push(response.url()));
    await Promise.all([stranger.waitForResponse(/\/v1\/auth\//), stranger.goto(node.url)]);
    await stranger.getByRole("heading", { name: "Sign in" }).waitFor();
    assert.deepEqual(failed, []);
    await as("ana", "DELETE", `/v1${path}`);
}

/** Runs in the page. Whether the service worker has cached every chunk. */
async function hasCachedAllChunks() {
    const parts = await (await fetch("/parts.json")).json();
    return navigator.serviceWorker.controller !== null && !!(await caches.match(parts.at(-1), { ignoreVary: true }));
}
