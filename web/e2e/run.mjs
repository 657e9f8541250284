/**
 * `node e2e/run.mjs [--short | --heavy] [--browser NAME] [JOURNEY...]`: runs the named journeys against a real node, or
 * a set of them, or all. `tests/run` runs the short set in Chromium, and `tests/heavy` everything else.
 *
 * Each journey gets a new node with a small community, and each person a new browser profile. With `--short` the
 * journeys share one node, and use a lean Chromium (see browsers/chromium.mjs). HUBBUB_BIN names the binary, and
 * HUBBUB_WEB_DIST the built client that a debug build serves. A failure leaves screenshots in a temporary folder.
 */

import { readdir } from "node:fs/promises";
import { fileURLToPath } from "node:url";
import { parseArgs } from "node:util";
import { openBrowser } from "./browser.mjs";
import { makeCommunity } from "./community.mjs";
import { WAIT_MS, withDeadline } from "./deadline.mjs";
import { startNode } from "./node.mjs";

/** The journeys of `tests/run`: the main features. */
const SHORT = [
    "files",
    "factors",
    "other-sites",
    "inbox",
    "talking",
    "search",
    "links",
    "phone",
    "restart",
    "offline",
    "sync",
    "typing",
    "roles",
    "sanctions",
    "moving-threads",
    "accessible",
];
/** These skip steps when they get `isShort`, so the heavy set runs them again in full. */
const ABRIDGED = ["accessible"];
/** The journeys that run in every browser. */
const CROSS_BROWSER = ["talking", "threads", "links"];
/** Each step has its own, shorter deadline. This one ends a journey that loops, or waits for something else. */
const JOURNEY_MS = 40 * WAIT_MS;
const SLOWEST_SHOWN = 5;

// A step's stack must reach through the helpers to the journey.
Error.stackTraceLimit = 20;

const folder = fileURLToPath(new URL("journeys/", import.meta.url));
const all = (await readdir(folder)).map((file) => file.replace(/\.mjs$/, "")).sort();
const { values, positionals } = parseArgs({
    options: {
        short: { type: "boolean", default: false },
        heavy: { type: "boolean", default: false },
        browser: { type: "string", default: "chromium" },
    },
    allowPositionals: true,
});
if (values.short && values.heavy) refuse("--short and --heavy exclude each other");
if (values.short && values.browser !== "chromium") refuse("--short runs only in Chromium");
const chosen = positionals.length ? positionals : chosenSet();
const unknown = chosen.find((name) => !all.includes(name));
if (unknown) refuse(`there is no journey ${unknown}, only ${all.join(", ")}`);

const begun = performance.now();
const failed = [];
const durations = [];
const browser = await openBrowser(values.browser, { hasDeadlines: true, isLean: values.short });
try {
    for (const names of values.short ? [chosen] : chosen.map((name) => [name])) await runOnNewNode(names);
} finally {
    await browser.close();
}
const slowest = durations.sort((one, other) => other.ms - one.ms).slice(0, SLOWEST_SHOWN);
console.log(`slowest: ${slowest.map(({ name, ms }) => `${name} ${seconds(ms)}`).join(", ")}`);
console.log(
    `${chosen.length - failed.length} of ${chosen.length} journeys passed in ${seconds(performance.now() - begun)}`,
);
if (failed.length) {
    console.error(`failed: ${failed.join(" ")}`);
    process.exitCode = 1;
}
// A failed journey may leave a server open, which would keep the process alive.
process.stdout.write("", () => process.stderr.write("", () => process.exit()));

function chosenSet() {
    const [possible, short] = values.browser === "chromium" ? [all, SHORT] : [CROSS_BROWSER, []];
    if (values.short) return short;
    return values.heavy ? possible.filter((name) => !short.includes(name) || ABRIDGED.includes(name)) : possible;
}

async function runOnNewNode(names) {
    const node = await startNode();
    try {
        const community = await makeCommunity(node);
        for (const name of names) {
            // A failed journey may have left the node stopped.
            if (!node.isUp()) await node.restart();
            await run(name, node, community);
        }
    } finally {
        await node.stop();
    }
}

async function run(name, node, community) {
    const { default: journey } = await import(`./journeys/${name}.mjs`);
    const start = performance.now();
    const visited = [];
    /** Returns the browser sessions for a node, since a journey may start its own node. */
    const visit = (place) => {
        visited.push(browser.peopleOf(place));
        return visited.at(-1);
    };
    try {
        const running = journey({
            node,
            community,
            visit,
            isShort: values.short && ABRIDGED.includes(name),
            ...visit(node),
        });
        await withDeadline(`the journey ${name}`, running, JOURNEY_MS);
        for (const people of visited) people.assertNoPageErrors();
        console.log(`ok - ${name} (${seconds(performance.now() - start)})`);
    } catch (error) {
        failed.push(name);
        console.error(`FAILED - ${name} (${seconds(performance.now() - start)})`);
        console.error(error);
        for (const people of visited) {
            console.error(`screenshots in ${await people.takeScreenshots(name)}`);
            for (const pageError of people.pageErrors) console.error(`  ${pageError}`);
        }
    }
    durations.push({ name, ms: performance.now() - start });
    await withDeadline(`the pages of ${name} close`, Promise.all(visited.map((people) => people.leave())));
}

function refuse(reason) {
    console.error(reason);
    process.exit(2);
}

function seconds(ms) {
    return `${(ms / 1000).toFixed(1)} s`;
}
