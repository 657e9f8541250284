/** Sends messages from other users while a page is measured. */

import { createReadStream } from "node:fs";
import { readdir } from "node:fs/promises";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { createGunzip } from "node:zlib";
import { call } from "../../web/e2e/node.mjs";

const PEOPLE = ["yuki", "maren", "sol", "priya", "dmitri", "tomas"];
/** Concurrent sends, which the node commits in batches. */
const LANES = 100;
const CHARACTERS_MAX = 8_000;
/** Lines per archive, so that the texts come from many archives. */
const LINES_PER_ARCHIVE_MAX = 6_000;
const WORDS =
    "the river carries boats past a quiet harbour where **ropes** and `paint` wait for somebody who has time on Saturday".split(
        " ",
    );

export function writerOf(url, { people }) {
    let texts = null;
    let written = 0;

    async function write(room) {
        texts ??= await readTexts();
        const at = written++;
        // Runs of one author, as in a conversation.
        const { token } = people[PEOPLE[Math.floor(at / 3) % PEOPLE.length]];
        return call(url, token, "POST", `/v1/rooms/${room}/messages`, { text: texts[at % texts.length] });
    }

    /** Sends `count` messages, at a fixed rate or as fast as the node accepts them. */
    async function fill(room, count, perSecond = Number.POSITIVE_INFINITY) {
        const begun = performance.now();
        let next = 0;
        const lane = async () => {
            while (next < count) {
                const dueMs = begun + (next++ * 1_000) / perSecond - performance.now();
                if (dueMs > 0) await new Promise((resolve) => setTimeout(resolve, dueMs));
                await write(room);
            }
        };
        await Promise.all(Array.from({ length: LANES }, lane));
        return count / ((performance.now() - begun) / 1_000);
    }

    return { write, fill };
}

async function readTexts() {
    const folder = process.env.HUBBUB_CORPORA;
    if (!folder) return Array.from({ length: 997 }, (_, at) => made(at));
    const texts = [];
    for (const file of (await readdir(folder)).filter((name) => name.endsWith(".jsonl.gz")).sort()) {
        const lines = createInterface({ input: createReadStream(join(folder, file)).pipe(createGunzip()) });
        let taken = 0;
        for await (const line of lines) {
            const { text } = JSON.parse(line);
            if (!text?.trim() || text.length > CHARACTERS_MAX) continue;
            texts.push(text);
            if (++taken === LINES_PER_ARCHIVE_MAX) break;
        }
    }
    if (!texts.length) throw new Error(`there are no messages in ${folder}`);
    return texts;
}

/** From one word to several paragraphs, as people write; the same in every run. */
function made(at) {
    const length = at % 29 === 0 ? 120 : at % 7 === 0 ? 34 : 3 + (at % 11);
    const words = Array.from({ length }, (_, word) => WORDS[(at * 7 + word * 3) % WORDS.length]);
    if (at % 53 === 0) return `\`\`\`js\nconst tide = ${at};\nconsole.log(tide);\n\`\`\``;
    if (at % 41 === 0) return `- ${words.slice(0, 5).join("\n- ")}`;
    return words.join(" ");
}
