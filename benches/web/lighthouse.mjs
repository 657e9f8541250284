/** Lighthouse scores of the sign-in page and of a room, on an emulated phone with a slow connection. */

import { execFileSync } from "node:child_process";
import { copyFileSync, existsSync, mkdirSync, mkdtempSync, rmSync } from "node:fs";
import { createRequire } from "node:module";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath, pathToFileURL } from "node:url";
import { freePort, PASSWORD } from "../../web/e2e/node.mjs";

/** Runs vary, so the median is reported. */
const RUNS = 3;

const { chromium } = createRequire(new URL("../../web/package.json", import.meta.url))("playwright-core");

export default async function lighthouse({ node, target, community: { rooms } }) {
    const { default: rate } = await import(
        pathToFileURL(`${install(target)}/node_modules/lighthouse/core/index.js`).href
    );
    const port = await freePort();
    const profile = mkdtempSync(join(tmpdir(), "hubbub-lighthouse-"));
    const context = await chromium.launchPersistentContext(profile, {
        executablePath: process.env.CHROMIUM ?? "/usr/bin/chromium",
        args: [`--remote-debugging-port=${port}`, "--no-sandbox", "--disable-gpu", "--disable-background-networking"],
    });
    const figures = [];
    const look = async (what, path, least) => {
        const scores = { performance: [], accessibility: [] };
        for (let run = 0; run < RUNS; run++) {
            const options = { port, logLevel: "error", onlyCategories: Object.keys(scores) };
            const { lhr } = await rate(node.url + path, options);
            if (lhr.runtimeError) throw new Error(lhr.runtimeError.message);
            for (const [name, { score }] of Object.entries(lhr.categories)) scores[name].push(score * 100);
        }
        const median = (values) => values.toSorted((a, b) => a - b)[values.length >> 1];
        figures.push(
            { what: `Lighthouse, ${what}: performance`, value: median(scores.performance), least },
            { what: `Lighthouse, ${what}: accessibility`, value: median(scores.accessibility), least: 100 },
        );
    };
    try {
        await look("sign-in", "/sign-in", 95);
        await signIn(await context.newPage(), node.url);
        await look("room", `/rooms/${rooms.general}`, 90);
    } finally {
        await context.close();
        rmSync(profile, { recursive: true, force: true });
    }
    return figures;
}

/** Installs Lighthouse in the target directory, like the other tools that only benchmarks need. */
function install(target) {
    const folder = `${target}/peers/lighthouse`;
    if (existsSync(`${folder}/node_modules/.package-lock.json`)) return folder;
    mkdirSync(folder, { recursive: true });
    for (const file of ["package.json", "package-lock.json"]) {
        copyFileSync(fileURLToPath(new URL(`lighthouse/${file}`, import.meta.url)), `${folder}/${file}`);
    }
    const args = ["ci", "--omit=dev", "--ignore-scripts", "--no-audit", "--no-fund", "--silent"];
    execFileSync("npm", args, { cwd: folder, stdio: "inherit" });
    return folder;
}

async function signIn(page, url) {
    await page.goto(`${url}/appearance.js`);
    await page.evaluate(async (password) => {
        const headers = { "content-type": "application/json", "x-csrf": "1" };
        await fetch("/v1/auth/login", { method: "POST", headers, body: JSON.stringify({ name: "ana", password }) });
        localStorage.setItem("hubbub.session", '{"signedIn":true}');
    }, PASSWORD);
    await page.close();
}
