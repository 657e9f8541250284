/**
 * `node tools/bundled.mjs`: the packages that the built page has something of, for `deploy/licences`.
 *
 * One a line: name and version, licence, where it is from, the folder with its licence.
 */

import { existsSync, readFileSync } from "node:fs";
import { fileURLToPath } from "node:url";

const web = fileURLToPath(new URL("..", import.meta.url));
const read = (folder) => JSON.parse(readFileSync(`${folder}/package.json`, "utf8"));
/** They build the page, and are not in it. */
const BUILDERS = ["terser", "vite"];
/** What was written from a package, and stands in our sources with its licence. */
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
