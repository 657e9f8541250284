/** Nodes of their own for tests. */

import { execFile, spawn } from "node:child_process";
import { mkdtemp, rm } from "node:fs/promises";
import { createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";

export const PASSWORD = "a long enough one";
export const PROGRAM = process.env.HUBBUB_BIN ?? "../target/debug/hubbub";
/** Longest wait for a state. A busy machine may need more. */
export const WAIT_MS = Number(process.env.HUBBUB_WAIT_MS ?? 15_000);

/**
 * Starts a node in a temporary directory, or in `data` where a command has prepared one. `stop` ends it and removes what
 * it stored.
 */
export async function startNode({ binary = PROGRAM, port, data, args = [], env = {}, isSetUp = false } = {}) {
    const folder = data ?? (await mkdtemp(join(tmpdir(), "hubbub-web-")));
    const at = port ?? (await freePort());
    const listen = ["--listen", `127.0.0.1:${at}`, "--admin-listen", `127.0.0.1:${await freePort()}`];
    const start = () => {
        const words = ["serve", "--data-dir", folder, "--registration", "open", "--rate-limits", "off", ...listen];
        const child = spawn(binary, [...words, ...args], { env: { ...process.env, ...env } });
        let log = "";
        const ready = new Promise((resolve, reject) => {
            const hear = (chunk) => {
                log += chunk;
                if (/listening on http/.test(log)) resolve(log);
            };
            child.stdout.on("data", hear);
            child.stderr.on("data", hear);
            child.on("exit", () => reject(new Error(`the node ended before it listened:\n${log}`)));
        });
        return { child, ready, log: () => log };
    };
    let running = start();
    await running.ready;
    const isUp = () => running.child.exitCode === null && running.child.signalCode === null;
    const end = (signal) =>
        new Promise((resolve) => {
            if (!isUp()) return resolve();
            running.child.on("exit", resolve);
            running.child.kill(signal);
        });
    return {
        url: `http://127.0.0.1:${at}`,
        port: at,
        data: folder,
        /** Of the link that is printed until there is an owner. */
        setupToken: isSetUp ? null : await until(() => running.log().match(/\/setup#([\w.~=-]+)/)?.[1]),
        isUp,
        kill: () => end("SIGKILL"),
        async restart() {
            running = start();
            await running.ready;
        },
        async stop() {
            await end("SIGTERM");
            await rm(folder, { recursive: true, force: true });
        },
    };
}

/** A port that nobody listens on, below those that the system gives away by itself. */
export async function freePort() {
    for (;;) {
        const port = 20_000 + Math.floor(Math.random() * 12_000);
        const isFree = await new Promise((resolve) => {
            const server = createServer().once("error", () => resolve(false));
            server.listen(port, "127.0.0.1", () => server.close(() => resolve(true)));
        });
        if (isFree) return port;
    }
}

export async function until(look, ms = WAIT_MS) {
    for (const end = Date.now() + ms; Date.now() < end; ) {
        const found = await look();
        if (found) return found;
        await new Promise((resolve) => setTimeout(resolve, 50));
    }
    throw new Error(`not within ${ms} ms: ${look}`);
}

/** One call of REST. */
export async function call(url, token, method, path, body, headers = {}) {
    const response = await fetch(url + path, {
        method,
        headers: {
            ...(body === undefined ? {} : { "content-type": "application/json" }),
            ...(token ? { authorization: `Bearer ${token}` } : {}),
            ...headers,
        },
        body: body === undefined ? undefined : JSON.stringify(body),
    });
    const text = await response.text();
    if (!response.ok) throw new Error(`${method} ${path}: ${response.status} ${text}`);
    return text ? JSON.parse(text) : null;
}

/** Somebody who signs in once and asks by REST as often as wanted. */
export async function caller(url, name) {
    const { access_token } = await call(url, null, "POST", "/v1/auth/login", { name, password: PASSWORD });
    return (method, path, body) => call(url, access_token, method, path, body);
}

/** Runs a command of the program, and returns its exit code and all that it has printed. */
export const command = (words, env = {}) =>
    new Promise((resolve) => {
        execFile(PROGRAM, words, { env: { ...process.env, ...env } }, (error, out, said) =>
            resolve([error?.code ?? 0, out + said]),
        );
    });
