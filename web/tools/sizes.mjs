/** `node tools/sizes.mjs [FOLDER]`: prints a build's download sizes, and fails if one exceeds its limit. */

import { readFileSync } from "node:fs";
import { join } from "node:path";
import { gzipSync } from "node:zlib";

/** In kB, gzipped. */
const LIMITS = { "first script": 80, "first load": 110, "lazy script": 75 };

const folder = process.argv[2] ?? "dist";
const manifest = JSON.parse(readFileSync(join(folder, ".vite/manifest.json"), "utf8"));
const size = (file) => (file.endsWith(".woff2") ? readFileSync(join(folder, file)) : gzipSync(readFileSync(join(folder, file)))).length / 1000;
const sum = (files) => [...files].reduce((total, file) => total + size(file), 0);

/** A chunk and its static imports, recursively. */
function withImports(key, found = new Set()) {
    if (found.has(key)) return found;
    found.add(key);
    for (const next of manifest[key].imports ?? []) withImports(next, found);
    return found;
}

const first = withImports(Object.keys(manifest).find((key) => manifest[key].isEntry));
const scripts = [...first].map((key) => manifest[key].file);
const styles = new Set([...first].flatMap((key) => manifest[key].css ?? []));
const page = readFileSync(join(folder, "index.html"), "utf8");
const named = [...page.matchAll(/(?:src|href)="\/([^"]+)"/g)].map(([, file]) => file).filter((file) => !/\.png$/.test(file));
const lazy = Object.entries(manifest).filter(([key, { file }]) => !first.has(key) && file.endsWith(".js"));
const largest = lazy.map(([, { file }]) => file).sort((a, b) => size(b) - size(a))[0];

const found = {
    "first script": sum(scripts),
    "first load": sum(new Set([...scripts, ...styles, ...named, "index.html"])),
    "lazy script": largest ? size(largest) : 0,
};
for (const [name, kilobytes] of Object.entries(found)) {
    const isTooLarge = kilobytes > LIMITS[name];
    if (isTooLarge) process.exitCode = 1;
    const which = name === "lazy script" ? ` (${largest})` : "";
    console.log(`${name}: ${kilobytes.toFixed(1)} kB of ${LIMITS[name]}${which}${isTooLarge ? ": TOO LARGE" : ""}`);
}
