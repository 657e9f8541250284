/**
 * `node e2e/run.mjs [--short] [--browser NAME] [JOURNEY...]`: runs the named journeys against a real node, or all.
 * In `firefox` and `webkit` the default is the main journeys.
 *
 * They share one node with a small community, and one browser in which every person has a profile of their own.
 * HUBBUB_BIN names the program, HUBBUB_WEB_DIST the built client that a debug build serves. A failed journey leaves
 * pictures of its pages in a temporary folder.
 */

import { readdir } from "node:fs/promises";
import { fileURLToPath } from "node:url";
import { parseArgs } from "node:util";
import { openBrowser } from "./browser.mjs";
import { makeCommunity } from "./community.mjs";
import { startNode } from "./node.mjs";

/** The journeys of `tests/run`: the most fragile features, in under a minute. */
const SHORT = [
    "files",
    "moving",
    "providers",
    "mail",
    "factors",
    "other-sites",
    "webhooks",
    "forum",
    "inbox",
    "polls",
    "web-push",
    "talking",
    "search",
    "links",
    "phone",
    "restart",
    "offline",
    "sync",
    "following",
    "typing",
    "early-typing",
    "thread-typing",
    "thread-mentions",
    "switcher",
    "notification-levels",
    "open-communities",
    "roles",
    "sanctions",
    "accessible",
];
/** The journeys that run in every browser. */
const MAIN = ["talking", "threads", "links"];

const folder = fileURLToPath(new URL("journeys/", import.meta.url));
const all = (await readdir(folder)).map((file) => file.replace(/\.mjs$/, "")).sort();
const options = { short: { type: "boolean" }, browser: { type: "string", default: "chromium" } };
const { values, positionals } = parseArgs({ options, allowPositionals: true });
const unknown = positionals.find((name) => !all.includes(name));
if (unknown) {
    console.error(`there is no journey ${unknown}, only ${all.join(", ")}`);
    process.exit(2);
}
const usual = values.browser === "chromium" ? (values.short ? SHORT : all) : values.short ? MAIN.slice(0, 1) : MAIN;
const chosen = positionals.length ? positionals : usual;

const begun = performance.now();
const [node, browser] = await Promise.all([startNode(), openBrowser(values.browser)]);
try {
    const community = await makeCommunity(node);
    console.log(`a node with a community after ${seconds(begun)}`);
    for (const name of chosen) {
        const { default: journey } = await import(`./journeys/${name}.mjs`);
        const start = performance.now();
        const visited = [];
        /** Returns the browser sessions for a node, since a journey may start its own node. */
        const visit = (place) => {
            visited.push(browser.peopleOf(place));
            return visited.at(-1);
        };
        try {
            await journey({ node, community, visit, isShort: values.short ?? false, ...visit(node) });
            for (const people of visited) people.assertNoComplaints();
            console.log(`ok - ${name} (${seconds(start)})`);
        } catch (error) {
            process.exitCode = 1;
            console.error(`FAILED - ${name} (${seconds(start)})`);
            console.error(error);
            for (const people of visited) {
                console.error(`pictures in ${await people.takePictures(name)}`);
                for (const complaint of people.complaints) console.error(`  ${complaint}`);
            }
        }
        for (const people of visited) await people.leave();
        // A failed journey may have left the node stopped.
        if (!node.isUp()) await node.restart();
    }
} finally {
    await browser.close();
    await node.stop();
}

function seconds(since) {
    return `${((performance.now() - since) / 1000).toFixed(1)} s`;
}
