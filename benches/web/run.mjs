/**
 * `node benches/web/run.mjs [NAME...]`: measures the web client's performance, and exits with 1 if an aim is missed.
 *
 * Needs Chromium, the packages of `web/` (`node web/tools/install.mjs`), and a release build, which carries the client;
 * HUBBUB_BIN names another program, HUBBUB_WEB_DIST the built client that a debug build serves. Messages are made up, or
 * come from the archives (`*.jsonl.gz`) of the folder HUBBUB_CORPORA.
 */

import { existsSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { openBrowser } from "../../web/e2e/browser.mjs";
import { makeCommunity } from "../../web/e2e/community.mjs";
import { startNode } from "../../web/e2e/node.mjs";
import { writerOf } from "./writer.mjs";

/** The order matters: the later ones fill the node with messages. */
const ALL = ["loading", "lighthouse", "writing", "receiving", "scrolling"];
/** The timeout for one measurement. */
const MINUTES_MAX = 8;

const target = process.env.CARGO_TARGET_DIR ?? fileURLToPath(new URL("../../target", import.meta.url));
const binary = process.env.HUBBUB_BIN ?? `${target}/release/hubbub`;
const names = process.argv.slice(2);
const unknown = names.find((name) => !ALL.includes(name));
if (unknown) {
    console.error(`there is no measurement ${unknown}, only ${ALL.join(", ")}`);
    process.exit(2);
}
if (!existsSync(binary)) {
    console.error(`${binary} is missing: cargo build --release --workspace`);
    process.exit(2);
}

const [node, browser] = await Promise.all([startNode({ binary }), openBrowser()]);
const figures = [];
try {
    const community = await makeCommunity(node);
    const writer = writerOf(node.url, community);
    for (const name of names.length ? names : ALL) {
        const begun = performance.now();
        const people = browser.peopleOf(node);
        try {
            const { default: measure } = await import(`./${name}.mjs`);
            figures.push(...(await withinMinutes(measure({ node, community, writer, target, ...people }))));
        } catch (error) {
            figures.push({ what: `${name}: ${error.message.split("\n")[0]}`, measured: "failed", isMissed: true });
        }
        await people.leave().catch(() => {});
        console.error(`${name}: ${((performance.now() - begun) / 1000).toFixed(0)} s`);
    }
} finally {
    await browser.close();
    await node.stop();
}

console.log("| what | measured | aim |\n|---|---|---|");
for (const figure of figures) console.log(lineOf(figure));
process.exit(figures.some(isMissed) ? 1 : 0);

/**
 * `most` and `least` are aims; a figure without one is there to compare with. Figures are judged as they are shown,
 * rounded to `digits`.
 */
function isMissed({ value, most, least, digits = 0, isMissed = false }) {
    const shown = Number(value?.toFixed(digits));
    return isMissed || shown > most || shown < least;
}

function lineOf(figure) {
    const {
        what,
        value,
        unit = "",
        digits = 0,
        most,
        least,
        measured = `${value.toFixed(digits)} ${unit}`.trim(),
    } = figure;
    const aim = most !== undefined ? `at most ${most}` : least !== undefined ? `at least ${least}` : "";
    const mark = isMissed(figure) ? "**" : "";
    return `| ${what} | ${mark}${measured}${mark} | ${aim && `${aim} ${unit}`.trim()} |`;
}

function withinMinutes(measuring) {
    const late = new Promise((_, reject) => {
        setTimeout(reject, MINUTES_MAX * 60_000, new Error(`not done in ${MINUTES_MAX} minutes`)).unref();
    });
    return Promise.race([measuring, late]);
}
