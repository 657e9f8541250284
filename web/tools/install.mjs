/** `node tools/install.mjs`: installs what package-lock.json names, unless it is there already. */

import { execFileSync } from "node:child_process";
import { existsSync, readFileSync } from "node:fs";
import { fileURLToPath } from "node:url";

const web = fileURLToPath(new URL("..", import.meta.url));
const packages = (file) => JSON.parse(readFileSync(web + file, "utf8")).packages;

/** Packages that are missing or at the wrong version. Platform-specific ones are left to npm. */
function missing(withTools) {
    const there = existsSync(`${web}node_modules/.package-lock.json`) ? packages("node_modules/.package-lock.json") : {};
    return Object.entries(packages("package-lock.json")).filter(
        ([path, { version, link, optional, dev }]) =>
            path && !link && !optional && (withTools || !dev) && there[path]?.version !== version,
    );
}

/** Without tools it installs what a build needs, which is less than half. */
export function install({ tools }) {
    const withTools = tools || existsSync(`${web}node_modules/@biomejs`);
    if (!missing(withTools).length) return;
    const args = ["ci", "--ignore-scripts", "--no-audit", "--no-fund", ...(withTools ? [] : ["--omit=dev"])];
    execFileSync("npm", args, { cwd: web, stdio: "inherit" });
}

if (process.argv[1] === fileURLToPath(import.meta.url)) install({ tools: true });
