/** A node without the full client, on loopback, that the journey can stop and start again. */
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { rmSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";

const START_MS_MAX = 60_000;
const STOP_MS_MAX = 30_000;

export class Node {
    #port = 20_000 + (process.pid % 5_000);
    #folder;
    #child;
    url = `http://127.0.0.1:${this.#port}`;
    output = "";

    constructor(folder) {
        this.#folder = folder;
        process.on("exit", () => {
            this.#child?.kill("SIGKILL");
            rmSync(join(folder, "data"), { recursive: true, force: true, maxRetries: 5 });
        });
        for (const signal of ["SIGINT", "SIGTERM"]) process.on(signal, () => process.exit(1));
    }

    /** Starts the node and waits until it has printed `expected`. Returns the match. */
    async start(expected, ...flags) {
        const addresses = ["--listen", `127.0.0.1:${this.#port}`, "--admin-listen", `127.0.0.1:${this.#port + 5_000}`];
        // A debug build serves the client from this folder, which has none.
        const env = { ...process.env, HUBBUB_WEB_DIST: this.#folder };
        const args = ["serve", "--data-dir", join(this.#folder, "data"), "--rate-limits", "off", ...addresses, ...flags];
        this.output = "";
        this.#child = spawn(process.env.HUBBUB_BIN, args, { env });
        for (const stream of [this.#child.stdout, this.#child.stderr]) stream.on("data", (text) => (this.output += text));
        const deadline = Date.now() + START_MS_MAX;
        while (!expected.test(this.output)) {
            assert.ok(this.#child.exitCode === null && Date.now() < deadline, `the node did not print ${expected}`);
            await sleep(50);
        }
        return expected.exec(this.output)[0];
    }

    async stop() {
        if (!this.#child?.kill()) return;
        await once(this.#child, "exit", { signal: AbortSignal.timeout(STOP_MS_MAX) });
    }

    /** A REST call that must succeed. */
    async call(token, method, path, body) {
        const headers = { "content-type": "application/json", ...(token && { authorization: `Bearer ${token}` }) };
        const response = await fetch(`${this.url}/v1${path}`, { method, headers, body: JSON.stringify(body) });
        const text = await response.text();
        assert.ok(response.ok, `${method} ${path}: ${response.status} ${text}`);
        return text ? JSON.parse(text) : null;
    }
}
