/**
 * `node tools/bundled.mjs`: lists the packages bundled into the page, for `deploy/licences`.
 *
 * One per line: name and version, licence, source URL, and the folder with the licence text.
 */

import { existsSync, readFileSync } from "node:fs";
import { fileURLToPath } from "node:url";

const web = fileURLToPath(new URL("..", import.meta.url));
const read = (folder) => JSON.parse(readFileSync(`${folder}/package.json`, "utf8"));
/** Build tools, which are not bundled. */
const BUILDERS = ["vite"];
/** Packages whose data is copied into our sources, with its licence. */
const COPIED = { emojilib: "src/parts/emoji" };

const found = new Map();

function add(name, version, licence, from, folder) {
    found.set(name, [`${name} ${version}`, licence, from, folder].join("|"));
}

function addWithDependencies(name) {
    const folder = `${web}node_modules/${name}`;
    if (BUILDERS.includes(name) || found.has(name) || !existsSync(folder)) return;
    const { version, license, repository, dependencies = {} } = read(folder);
    add(name, version, license, repository?.url ?? repository ?? "", folder);
    Object.keys(dependencies).forEach(addWithDependencies);
}

const { dependencies, devDependencies } = read(web);
Object.keys(dependencies).forEach(addWithDependencies);
for (const [name, folder] of Object.entries(COPIED)) add(name, devDependencies[name], "MIT", "", web + folder);
console.log([...found.values()].sort().join("\n"));
