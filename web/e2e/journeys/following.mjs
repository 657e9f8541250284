/** A page follows its communities with a few requests, is told what changes, and costs nothing per message while hidden. */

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
        // The notice of a rename names who made it, and a stranger's name would have to be read.
        await say(room, "Cast off!");
        const { seq } = await as("pavel", "POST", `/v1/rooms/${room}/messages`, { text: "Welcome aboard." });
        const thread = await as("ingrid", "POST", `/v1/rooms/${room}/messages/${seq}/thread`, {});
        await as("pavel", "POST", `/v1/rooms/${thread.room}/messages`, { text: "Mind the step." });

        const page = await blankPage(open, "pavel");
        // Playwright's own calls count as gestures, and this page is to be left alone.
        await page.addInitScript(() => delete Navigator.prototype.userActivation);
        const line = await watch(page);
        const isQuiet = async () => {
            const count = line.requests.length;
            await page.waitForTimeout(QUIET_MS);
            return line.requests.length === count;
        };
        const settle = () => until(isQuiet, 2 * WAIT_MS, "the page stops sending requests");
        const measure = async (act) => {
            line.reset();
            await act();
            await settle();
            return line.requests;
        };

        // The first visit, and a reload.
        for (const visit of ["first", "second"]) {
            line.reset();
            // The window closes before any deferred request is due, however slow the machine is.
            const early = sleep(DEFERRED_MS).then(() => [...line.requests]);
            await page.visit(`/rooms/${room}`);
            await sees(page, "Welcome aboard.");
            await until(() => line.requests.includes("watch"));
            const requests = await early;
            // Marking the room as read is the reader's doing.
            assert.ok(
                requests.filter((request) => request !== "read").length <= OPEN_REQUESTS_MAX,
                `${visit} visit: ${requests.join(", ")}`,
            );
            if (visit === "second")
                assert.ok(!line.frames.some((frame) => frame.includes("galley")), "a list came again");
            // The rest comes by itself.
            await until(() => line.requests.some((request) => request.endsWith("/welcome")), 2 * WAIT_MS);
            await settle();
            assert.ok(!line.requests.some((request) => request.includes("/@me")), line.requests.join(", "));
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
            await line.cut();
            await until(() => line.frames.some((frame) => frame.includes('"lists"')));
        });
        assert.ok(resumed[0] === "resume" && resumed.length <= RESUME_REQUESTS_MAX, resumed.join(", "));
        assert.ok(line.frames.join("").length <= RESUME_BYTES_MAX, line.frames.join("\n"));

        // Hidden, it keeps its badges and its title, and gets the messages when it is back.
        await setHidden(page, true);
        await until(() => line.requests.filter((request) => request === "unsubscribe").length === 2, 2 * WAIT_MS);
        await measure(async () => {
            for (const text of ["Fog ahead.", `Look out, <@${idOf("pavel")}>!`]) await say(room, text);
            await say(galley, `Dinner, <@${idOf("pavel")}>.`);
            await roomLink(page, /^kitchen.*1 mention/).waitFor();
            await page.waitForFunction(() => document.title.startsWith("(2)"));
            await page.getByText("Ingrid mentioned you in #kitchen").waitFor();
        });
        assert.ok(!line.frames.some((frame) => frame.includes("Fog ahead.")), "a hidden page got a message");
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
    const line = {
        requests: [],
        frames: [],
        reset: () => Object.assign(line, { requests: [], frames: [] }),
        cut: () => Promise.all(sockets.map((socket) => socket.close({ code: 4900 }))),
    };
    page.on("request", (request) => {
        const { pathname } = new URL(request.url());
        if (pathname.startsWith("/v1/")) line.requests.push(`${request.method()} ${pathname}`);
    });
    await page.routeWebSocket(/./, (socket) => {
        const server = socket.connectToServer();
        sockets = [socket, server];
        socket.onMessage((frame) => {
            const { op } = JSON.parse(frame);
            if (op !== "heartbeat") line.requests.push(op);
            server.send(frame);
        });
        server.onMessage((frame) => {
            line.frames.push(frame);
            socket.send(frame);
        });
    });
    return line;
}

/** A browser without windows shows every page, so the page is only told that it is hidden. */
const setHidden = (page, isHidden) =>
    page.evaluate((hidden) => {
        const told = { hidden, visibilityState: hidden ? "hidden" : "visible" };
        for (const [name, value] of Object.entries(told)) {
            Object.defineProperty(document, name, { value, configurable: true });
        }
        document.dispatchEvent(new Event("visibilitychange"));
    }, isHidden);
