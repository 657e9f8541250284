/**
 * Times a page load until messages and their authors are readable, on a first and on a repeat visit, and then
 * switching between rooms.
 */

import { createServer, get } from "node:http";
import { freePort } from "../../web/e2e/node.mjs";
import { composer } from "../../web/e2e/room.mjs";

const RUNS = 7;
const CPU_THROTTLING = 4;
const SWITCHES = 6;
/** The pause between two room switches, which is not measured. */
const PAUSE_MS = 500;

export default async function loading({ node, open, community: { rooms } }) {
    const [general, shed] = [rooms.general, rooms["boat-shed"]];
    const found = { scripts: [], all: [], least: [], cold: [], warm: [], switched: [], slowly: [] };
    const small = await serveSmallPage();
    for (let run = 0; run < RUNS; run++) {
        const page = await open("ana", { path: "/appearance.js" });
        const line = await page.context().newCDPSession(page);
        const slowDown = (rate) => line.send("Emulation.setCPUThrottlingRate", { rate });
        await page.addInitScript(noteWhenReadable);
        const visit = async (address) => {
            await slowDown(CPU_THROTTLING);
            await page.goto(address, { waitUntil: "commit" });
            // Bypasses Playwright's helpers, which would inject a large script into the measured page.
            const readable = { expression: "readable", awaitPromise: true, returnByValue: true };
            return (await line.send("Runtime.evaluate", readable)).result.value;
        };
        const address = `${node.url}/rooms/${general}`;

        found.least.push(await visit(small.address));
        found.cold.push(await visit(address));
        const { bytes, scripts } = await page.evaluate(loadedUntilReadable);
        found.all.push(bytes / 1000);
        found.scripts.push((await Promise.all(scripts.map(gzippedBytes))).reduce((sum, one) => sum + one, 0) / 1000);

        await slowDown(1);
        await page.waitForFunction(async () => navigator.serviceWorker.controller && (await caches.keys()).length);
        // The cache for the next visit is written a second after it changes.
        await page.waitForTimeout(1_500);
        found.warm.push(await visit(address));

        await slowDown(1);
        await composer(page).waitFor();
        const change = async (room) => {
            await page.waitForTimeout(PAUSE_MS);
            return page.evaluate(timeOfSwitch, room);
        };
        await change(shed);
        for (let at = 0; at < SWITCHES; at++) found.switched.push(await change(at % 2 ? shed : general));
        await slowDown(CPU_THROTTLING);
        for (let at = 0; at < 2; at++) found.slowly.push(await change(at % 2 ? shed : general));
        await page.context().close();
    }
    small.close();
    const slowed = `on a processor slowed ${CPU_THROTTLING} times`;
    return [
        {
            what: "scripts loaded until a room can be read, gzipped",
            value: median(found.scripts),
            digits: 1,
            unit: "kB",
            most: 80,
        },
        {
            what: "everything loaded until then, over the line",
            value: median(found.all),
            digits: 1,
            unit: "kB",
            most: 110,
        },
        { what: `cold start until messages can be read, ${slowed}`, value: median(found.cold), unit: "ms", most: 1000 },
        {
            what: `the same in a browser that was there before, ${slowed}`,
            value: median(found.warm),
            unit: "ms",
            most: 500,
        },
        { what: `a page of one line, drawn by a script of one line, ${slowed}`, value: median(found.least), unit: "ms" },
        { what: "switch to a room that was open before", value: median(found.switched), unit: "ms", most: 50 },
        { what: `the same, ${slowed}`, value: median(found.slowly), unit: "ms" },
    ];
}

const median = (values) => values.toSorted((a, b) => a - b)[values.length >> 1];

/** Serves a minimal page, as a baseline. */
async function serveSmallPage() {
    const draw = `document.body.innerHTML = "<div role=log><article aria-label=Ana>Good morning!</article></div>";`;
    const files = {
        "/": ["text/html", '<!doctype html><title>One line</title><body><script src="/draw.js"></script>'],
        "/draw.js": ["text/javascript", draw],
    };
    const server = createServer(({ url }, answer) => {
        const [kind, text] = files[url] ?? ["text/plain", ""];
        answer.writeHead(200, { "content-type": kind }).end(text);
    });
    const port = await freePort();
    await new Promise((resolve) => server.listen(port, "127.0.0.1", resolve));
    const close = () => {
        server.closeAllConnections();
        server.close();
    };
    return { address: `http://127.0.0.1:${port}/`, close };
}

/** In the page: notes when a message with its author is painted. */
function noteWhenReadable() {
    globalThis.readable = new Promise((resolve) => {
        const look = () => {
            const row = document.querySelector("[role=log] article");
            // "Someone" is the placeholder for a name that has not loaded.
            const isNamed = row && !row.ariaLabel.startsWith("Someone");
            if (!isNamed || !row.checkVisibility({ visibilityProperty: true })) return wait();
            globalThis.readableAt = performance.now();
            resolve(globalThis.readableAt);
        };
        // Inspect the page right after the frame, before anything else changes it.
        const { port1, port2 } = new MessageChannel();
        port1.onmessage = look;
        const wait = () => requestAnimationFrame(() => port2.postMessage(null));
        wait();
    });
}

/** In the page: from the click on a room to the end of the frame that shows its messages. */
function timeOfSwitch(room) {
    return new Promise((resolve) => {
        const begun = performance.now();
        const look = () => {
            const row = document.querySelector(`[role=log] article[data-room="${room}"]`);
            if (row?.checkVisibility({ visibilityProperty: true })) resolve(performance.now() - begun);
            else requestAnimationFrame(afterFrame);
        };
        const afterFrame = () => setTimeout(look);
        document.querySelector(`nav a[href="/rooms/${room}"]`).click();
        requestAnimationFrame(afterFrame);
    });
}

/** In the page: the resources that were loaded before the messages became readable. */
function loadedUntilReadable() {
    const entries = [...performance.getEntriesByType("navigation"), ...performance.getEntriesByType("resource")];
    const loaded = entries.filter(({ responseEnd }) => responseEnd > 0 && responseEnd <= globalThis.readableAt);
    return {
        bytes: loaded.reduce((sum, { transferSize }) => sum + transferSize, 0),
        scripts: loaded.map(({ name }) => name).filter((name) => name.endsWith(".js")),
    };
}

/** The transfer size for a browser that accepts only gzip. */
function gzippedBytes(url) {
    return new Promise((resolve, reject) => {
        const asked = get(url, { headers: { "accept-encoding": "gzip" } }, async (answer) => {
            let bytes = 0;
            for await (const chunk of answer) bytes += chunk.length;
            resolve(bytes);
        });
        asked.on("error", reject);
    });
}
