/**
 * `node e2e/screenshots.mjs [NAME...]`: the main screens for docs/screenshots, or those that are named, light and dark,
 * from a node with a small community.
 */

import { mkdir } from "node:fs/promises";
import { fileURLToPath } from "node:url";
import { openBrowser } from "./browser.mjs";
import { makeCommunity } from "./community.mjs";
import { call, startNode } from "./node.mjs";
import { toEnd } from "./room.mjs";

/** Title, tag, and the question with its replies. The first reply of the last post is accepted. */
const POSTS = [
    ["Where can I borrow a mast crane?", "tools", ["dmitri", "Nine metres, for one afternoon in April."]],
    ["Varnish turns cloudy overnight", "repairs", ["sol", "Third coat, same tin."], ["yuki", "Dew. Stop by noon."]],
    ["Which mooring dries out at springs?", "tides", ["priya", "I draw 1.4 m."], ["ana", "Only the two by the slip."]],
    [
        "The outboard starts, then stalls after a minute",
        "repairs",
        ["tomas", "It starts on the first pull and dies just past the pontoon. The fuel and the plug are new."],
        ["maren", "Open the **vent screw** on the tank's cap. With it closed, a vacuum builds up and the fuel stops."],
        ["tomas", "That was it. I have rowed home three times because of a screw."],
    ],
];

/** Returns the path of the last post. */
async function makeForum({ url }, community, people) {
    const as = (name, method, path, body) => call(url, people[name].token, method, `/v1/${path}`, body);
    const { id } = await as("ana", "POST", `communities/${community.id}/rooms`, { name: "help", kind: "forum" });
    await as("ana", "PATCH", `rooms/${id}`, { tags: ["repairs", "tides", "tools"], topic: "Ask the harbour" });
    let room;
    for (const [title, tag, [asker, text], ...replies] of POSTS) {
        ({ room } = await as(asker, "POST", `rooms/${id}/posts`, { title, text, tags: [tag] }));
        for (const [name, text] of replies) await as(name, "POST", `rooms/${room}/messages`, { text });
    }
    await as("tomas", "PATCH", `rooms/${room}`, { answer: 1 });
    return `/rooms/${id}/thread/${room}`;
}

const folder = fileURLToPath(new URL("../../docs/screenshots/", import.meta.url));
const viewport = { width: 1400, height: 860 };
await mkdir(folder, { recursive: true });
const [node, browser] = await Promise.all([startNode(), openBrowser()]);
try {
    const { community, rooms, people } = await makeCommunity(node);
    const { open, leave } = browser.peopleOf(node);
    const general = `/rooms/${rooms.general}`;
    const screens = {
        "sign-in": { path: "/sign-in" },
        chat: { name: "ana", path: `${general}/thread/${rooms.thread}`, isRoom: true },
        inbox: { name: "ana", path: "/inbox" },
        forum: { name: "ana", path: await makeForum(node, community, people) },
        search: { name: "ana", path: `${general}/search?q=tide+OR+boat+OR+ropes`, isRoom: true },
        settings: { name: "ana", path: "/settings/appearance" },
        community: { name: "ana", path: `/communities/${community.id}/settings/rooms` },
        operator: { name: "ana", path: "/operator/rooms" },
        phone: { name: "ana", path: general, isRoom: true, phone: true },
    };
    // Put two more members online.
    await Promise.all(["yuki", "priya"].map((name) => open(name, { path: general })));
    const named = process.argv.slice(2);
    for (const [file, { name, path, isRoom, phone }] of Object.entries(screens)) {
        if (named.length && !named.includes(file)) continue;
        const page = await open(name, { path, phone, ...(phone ? {} : { viewport }) });
        await page.getByRole("heading").first().waitFor();
        if (isRoom) await toEnd(page);
        if (file === "chat") await page.locator("pre code span").first().waitFor();
        await page.waitForLoadState("networkidle");
        await page.evaluate(() => document.activeElement?.blur());
        for (const colorScheme of ["light", "dark"]) {
            await page.emulateMedia({ colorScheme, reducedMotion: "reduce" });
            await page.mouse.move(0, 0);
            await page.screenshot({
                path: `${folder}${file}${colorScheme === "dark" ? "-dark" : ""}.png`,
                animations: "disabled",
            });
        }
    }
    await leave();
} finally {
    await browser.close();
    await node.stop();
}
