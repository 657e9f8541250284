/** A page syncs its communities with few requests, gets changes pushed, and receives no messages while hidden. */

import assert from "node:assert/strict";
import { setTimeout as sleep } from "node:timers/promises";
import { inOwnCommunity } from "../club.mjs";
import { WAIT_MS } from "../deadline.mjs";
import { until } from "../node.mjs";
import { article, roomLink, sees } from "../room.mjs";
import { blankPage } from "../stage.mjs";

const VIEW = "1";
const OPEN_REQUESTS_MAX = 8;
const RESUME_REQUESTS_MAX = 3;
const RESUME_BYTES_MAX = 5_000;
/** A page counts as settled after this long without a request. */
const QUIET_MS = 4_000;
/** A page sends its deferred requests no sooner than this after it starts (src/lib/deferred.ts). */
const DEFERRED_MS = 5_000;

export default function following({ node, open }) {
    return inOwnCommunity(node, ["ingrid", "pavel"], async ({ id, api, room, as, idOf }) => {
        const say = (where, text) => as("ingrid", "POST", `/v1/rooms/${where}/messages`, { text });
        const make = async (name) => (await as("ingrid", "POST", `${api}/rooms`, { name })).id;
        const [galley, bridge] = [await make("galley"), await make("bridge")];
        for (let count = 3; count < 100; count++) await make(`cabin-${count}`);
        const crew = await as("ingrid", "POST", `${api}/roles`, { name: "Crew" });
        await as("ingrid", "PUT", `/v1/rooms/${bridge}/overwrites/${id}`, { deny: VIEW });
        await as("ingrid", "PUT", `/v1/rooms/${bridge}/overwrites/${crew.id}`, { allow: VIEW });
        // A rename notice shows its author. Ingrid writes first, so that the page need not fetch her name.
        await say(room, "Cast off!");
        const { seq } = await as("pavel", "POST", `/v1/rooms/${room}/messages`, { text: "Welcome aboard." });
        const thread = await as("ingrid", "POST", `/v1/rooms/${room}/messages/${seq}/thread`, {});
        await as("pavel", "POST", `/v1/rooms/${thread.room}/messages`, { text: "Mind the step." });

        const page = await blankPage(open, "pavel");
        // Playwright's calls count as user gestures, and this page must look idle.
        await page.addInitScript(() => delete Navigator.prototype.userActivation);
        const traffic = await watch(page);
        const isQuiet = async () => {
            const count = traffic.requests.length;
            await page.waitForTimeout(QUIET_MS);
            return traffic.requests.length === count;
        };
        const settle = () => until(isQuiet, 2 * WAIT_MS, "the page stops sending requests");
        const measure = async (act) => {
            traffic.reset();
            await act();
            await settle();
            return traffic.requests;
        };

        // The first visit, and a reload.
        for (const visit of ["first", "second"]) {
            traffic.reset();
            // The window closes before any deferred request is due, however slow the machine is.
            const early = sleep(DEFERRED_MS).then(() => [...traffic.requests]);
            await page.visit(`/rooms/${room}`);
            await sees(page, "Welcome aboard.");
            await until(() => traffic.requests.includes("watch"));
            const requests = await early;
            // Read markers are not part of loading.
            assert.ok(
                requests.filter((request) => request !== "read").length <= OPEN_REQUESTS_MAX,
                `${visit} visit: ${requests.join(", ")}`,
            );
            if (visit === "second")
                assert.ok(
                    !traffic.frames.some((frame) => frame.includes("galley")),
                    "the cached room list was sent again",
                );
            // The deferred requests follow without any input.
            await until(() => traffic.requests.some((request) => request.endsWith("/welcome")), 2 * WAIT_MS);
            await settle();
            assert.ok(!traffic.requests.some((request) => request.includes("/@me")), traffic.requests.join(", "));
        }

        await say(galley, "Soup is on.");
        await roomLink(page, /^galley.*unread/).waitFor();
        const renamed = await measure(async () => {
            await as("ingrid", "PATCH", `/v1/rooms/${galley}`, { name: "kitchen" });
            await as("ingrid", "PATCH", `/v1/rooms/${room}`, { name: "deck" });
            await roomLink(page, /^kitchen.*unread/).waitFor();
            await page.getByRole("textbox", { name: "Message #deck" }).waitFor();
        });
        assert.deepEqual(renamed, []);

        const role = `${api}/members/${idOf("pavel")}/roles/${crew.id}`;
        const reassigned = await measure(async () => {
            await as("ingrid", "PUT", role);
            await roomLink(page, /^bridge/).waitFor();
            await as("ingrid", "DELETE", role);
            await roomLink(page, /^bridge/).waitFor({ state: "detached" });
        });
        assert.deepEqual(reassigned, []);

        const resumed = await measure(async () => {
            await traffic.cut();
            await until(() => traffic.frames.some((frame) => frame.includes('"lists"')));
        });
        assert.ok(resumed[0] === "resume" && resumed.length <= RESUME_REQUESTS_MAX, resumed.join(", "));
        assert.ok(traffic.frames.join("").length <= RESUME_BYTES_MAX, traffic.frames.join("\n"));

        // A hidden page updates its badges and title, and gets the messages once it is visible again.
        await setHidden(page, true);
        await until(() => traffic.requests.filter((request) => request === "unsubscribe").length === 2, 2 * WAIT_MS);
        await measure(async () => {
            for (const text of ["Fog ahead.", `Look out, <@${idOf("pavel")}>!`]) await say(room, text);
            await say(galley, `Dinner, <@${idOf("pavel")}>.`);
            await roomLink(page, /^kitchen.*1 mention/).waitFor();
            await page.waitForFunction(() => document.title.startsWith("(2)"));
            await page.getByText("Ingrid mentioned you in #kitchen").waitFor();
        });
        assert.ok(!traffic.frames.some((frame) => frame.includes("Fog ahead.")), "a hidden page got a message");
        assert.equal(await article(page, "Fog ahead.").count(), 0);
        await setHidden(page, false);
        await sees(page, "Fog ahead.");
        await page.getByRole("main").getByText("New", { exact: true }).waitFor();
        await page.waitForFunction(() => document.title.startsWith("(1)"));
    });
}

/** Records a page's requests, without heartbeats, and the frames that it gets. */
async function watch(page) {
    let sockets = [];
    const traffic = {
        requests: [],
        frames: [],
        reset: () => Object.assign(traffic, { requests: [], frames: [] }),
        cut: () => Promise.all(sockets.map((socket) => socket.close({ code: 4900 }))),
    };
    page.on("request", (request) => {
        const { pathname } = new URL(request.url());
        if (pathname.startsWith("/v1/")) traffic.requests.push(`${request.method()} ${pathname}`);
    });
    await page.routeWebSocket(/./, (socket) => {
        const server = socket.connectToServer();
        sockets = [socket, server];
        socket.onMessage((frame) => {
            const { op } = JSON.parse(frame);
            if (op !== "heartbeat") traffic.requests.push(op);
            server.send(frame);
        });
        server.onMessage((frame) => {
            traffic.frames.push(frame);
            socket.send(frame);
        });
    });
    return traffic;
}

/** Fakes the visibility state, since every page of a headless browser is visible. */
const setHidden = (page, isHidden) =>
    page.evaluate((hidden) => {
        const properties = { hidden, visibilityState: hidden ? "hidden" : "visible" };
        for (const [name, value] of Object.entries(properties)) {
            Object.defineProperty(document, name, { value, configurable: true });
        }
        document.dispatchEvent(new Event("visibilitychange"));
    }, isHidden);
