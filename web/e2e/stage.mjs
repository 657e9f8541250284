/** Fixtures for journeys: a temporary room, held requests and frames, and access to a page's storage. */

import { setTimeout as sleep } from "node:timers/promises";
import { STEP_MS, WAIT_MS } from "./deadline.mjs";
import { call, until } from "./node.mjs";

/** Runs `play` in a new room, and deletes it afterwards, since other journeys rely on the room list. */
export async function inOwnRoom({ node, community: { people, community } }, name, play) {
    const as = (who, method, path, body) => call(node.url, people[who].token, method, path, body);
    const { id } = await as("ana", "POST", `/v1/communities/${community.id}/rooms`, { name });
    const messages = async (room = id) => (await as("ana", "GET", `/v1/rooms/${room}/messages`)).messages;
    try {
        await play({
            id,
            path: `/rooms/${id}`,
            as,
            say: (who, text, room = id) => as(who, "POST", `/v1/rooms/${room}/messages`, { text }),
            threadOf: async (seq) => (await as("ana", "POST", `/v1/rooms/${id}/messages/${seq}/thread`, {})).room,
            texts: async (room) => (await messages(room)).map(({ text }) => text),
            /** Waits until the server has a message with exactly this text. */
            async has(text, room) {
                const find = async () => (await messages(room)).find((message) => message.text === text);
                return until(find, 2 * WAIT_MS).catch(async (cause) => {
                    const texts = (await messages(room)).map((message) => message.text);
                    throw new Error(`no message "${text}", only ${JSON.stringify(texts.slice(-5))}`, { cause });
                });
            },
        });
    } finally {
        await as("ana", "DELETE", `/v1/rooms/${id}`);
    }
}

/** A signed-in page that has not loaded the client yet, and will load each chunk from the network. */
export async function blankPage(open, name, options = {}) {
    const page = await open(name, { path: "/appearance.js", hasServiceWorker: false, ...options });
    return Object.assign(page, { visit: (path) => page.goto(new URL(path, page.url()).href) });
}

/** Holds matching requests until the returned function is called. */
export async function holdBack(page, pattern) {
    const { promise, resolve } = resolvers();
    await page.route(pattern, async (route) => {
        await promise;
        await route.continue().catch(() => {
            // The page has cancelled the request.
        });
    });
    return resolve;
}

/** Delays each request that matches. The page may close meanwhile. */
export function delayRequests(page, pattern, ms) {
    return page.route(pattern, async (route) => {
        await sleep(ms);
        await route.continue().catch(() => {
            // The page has cancelled the request.
        });
    });
}

function resolvers() {
    let resolve;
    const promise = new Promise((done) => {
        resolve = done;
    });
    return { promise, resolve };
}

/** Queues the page's outgoing WebSocket frames between `hold()` and `release()`. */
export async function holdableSocket(page) {
    let held = null;
    await page.routeWebSocket(/./, (socket) => {
        const server = socket.connectToServer();
        socket.onMessage((frame) => (held ? held.push(() => server.send(frame)) : server.send(frame)));
    });
    return {
        hold() {
            held = [];
        },
        release() {
            for (const send of held) send();
            held = null;
        },
    };
}

export const hasCaret = (page, within) =>
    page.waitForFunction((it) => document.activeElement.matches(`${it} :is(textarea, [contenteditable=true])`), within);

/** The contents of a page's IndexedDB and local storage, as text. Waits until the page has created its database. */
export const stored = (page) => until(() => page.evaluate(readStorage), WAIT_MS, "the page creates its database");

/** Runs in the page. Returns null if there is no database yet. */
async function readStorage() {
    // Opening a missing database would create it without its object store, and the page could then store nothing.
    if (!(await indexedDB.databases()).some(({ name }) => name === "hubbub")) return null;
    const resultOf = (request) =>
        new Promise((resolve, reject) => {
            request.onsuccess = () => resolve(request.result);
            request.onerror = () => reject(request.error);
        });
    const database = await resultOf(indexedDB.open("hubbub"));
    try {
        const values = await resultOf(database.transaction("kept").objectStore("kept").getAll());
        return JSON.stringify([values, { ...localStorage }]);
    } finally {
        database.close();
    }
}

/** Waits until a page has stored this text, which it does up to a second after a change. */
export const hasStored = (page, text) =>
    until(async () => (await stored(page)).includes(text), WAIT_MS, `the page stores "${text}"`);

/** Waits until the service worker controls the page. Its installation caches every chunk, one after another. */
export const isCachedForOffline = (page) =>
    page.waitForFunction(() => navigator.serviceWorker.controller !== null, null, { timeout: STEP_MS });
