/**
 * `node tools/embed.mjs FOLDER [--uncompressed]`: builds the client as a node serves it, with compressed copies of its
 * text files and the licences of all dependencies.
 */

import { execFileSync } from "node:child_process";
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { fileURLToPath } from "node:url";
import { brotliCompressSync, constants, gzipSync } from "node:zlib";
import { install } from "./install.mjs";

const TEXTS = /\.(html|js|css|svg|txt|webmanifest)$/;
const LICENCES_BYTES_MAX = 1 << 26;
/** Below this a compressed form saves less than its headers cost. */
const BYTES_MIN = 256;

const outDir = resolve(process.argv[2] ?? "dist");
install({ tools: false });
const { build } = await import("vite");
await build({
    root: fileURLToPath(new URL("..", import.meta.url)),
    logLevel: "warn",
    build: { outDir, emptyOutDir: true },
});

writeFileSync(join(outDir, "licences.txt"), licences());

const files = process.argv[3] === "--uncompressed" ? [] : readdirSync(outDir, { recursive: true });
for (const name of files.filter((file) => TEXTS.test(file))) {
    const text = readFileSync(join(outDir, name));
    if (text.length < BYTES_MIN) continue;
    const params = {
        [constants.BROTLI_PARAM_QUALITY]: constants.BROTLI_MAX_QUALITY,
        [constants.BROTLI_PARAM_SIZE_HINT]: text.length,
    };
    writeFileSync(join(outDir, `${name}.br`), brotliCompressSync(text, { params }));
    writeFileSync(join(outDir, `${name}.gz`), gzipSync(text, { level: 9 }));
}

/** A machine without a shell, or without the sources of crates, still builds the page. */
function licences() {
    const tool = fileURLToPath(new URL("../../deploy/licences", import.meta.url));
    try {
        return execFileSync(tool, { maxBuffer: LICENCES_BYTES_MAX, stdio: ["ignore", "pipe", "inherit"] });
    } catch (error) {
        console.warn(`the licence texts are left out: ${error.message}`);
        return "The licence texts could not be gathered where this was built. `deploy/licences` in the sources prints them.\n";
    }
}
