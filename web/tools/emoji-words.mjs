/** `node tools/emoji-words.mjs`: generates the emoji search keywords from `emojilib`. */

import { readFileSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";

const WORDS_MAX = 8;
const known = createRequire(import.meta.url)("emojilib");
const folder = new URL("../src/parts/emoji/", import.meta.url);
const groups = JSON.parse(readFileSync(new URL("names.json", folder), "utf8"));

const words = groups.flat().map((row) => {
    const [emoji, label, names] = row.split("|");
    const own = `${label} ${names}`.toLowerCase().split(/[^\p{L}\p{N}]+/u);
    const found = new Set();
    for (const word of (known[emoji] ?? []).flatMap((name) => name.toLowerCase().split(/[\s_]+/))) {
        const plain = word.replace(/[^\p{L}\p{N}]/gu, "");
        // Skip prefixes of the emoji's own names, which already match.
        if (plain.length > 1 && !own.some((name) => name.startsWith(plain))) found.add(plain);
    }
    return [...found].slice(0, WORDS_MAX).join(" ");
});
writeFileSync(new URL("words.json", folder), `[\n${words.map((row) => `    ${JSON.stringify(row)}`).join(",\n")}\n]\n`);
