/** Starts nodes for tests, and calls their REST API and command line. */

import { spawn } from "node:child_process";
import { mkdtemp, rm } from "node:fs/promises";
import { createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { execute, timedFetch, until, WAIT_MS, withDeadline } from "./deadline.mjs";

export { until };

export const PASSWORD = "a long enough one";
export const PROGRAM = process.env.HUBBUB_BIN ?? "../target/debug/hubbub";
const PORT_ATTEMPTS = 100;

/** Starts a node in a temporary directory, or in the prepared directory `data`. `stop` deletes the directory. */
export async function startNode({ binary = PROGRAM, port, data, args = [], env = {}, isSetUp = false } = {}) {
    const folder = data ?? (await mkdtemp(join(tmpdir(), "hubbub-web-")));
    const at = port ?? (await freePort());
    const listen = ["--listen", `127.0.0.1:${at}`, "--admin-listen", `127.0.0.1:${await freePort()}`];
    const start = () => {
        const argv = ["serve", "--data-dir", folder, "--registration", "open", "--rate-limits", "off", ...listen];
        const child = spawn(binary, [...argv, ...args], { env: { ...process.env, ...env } });
        const kill = () => child.kill("SIGKILL");
        // A journey that is abandoned at its deadline never stops its nodes.
        process.once("exit", kill);
        child.once("exit", () => process.off("exit", kill));
        let log = "";
        const listening = new Promise((resolve, reject) => {
            const onOutput = (chunk) => {
                log += chunk;
                if (/listening on http/.test(log)) resolve(log);
            };
            child.stdout.on("data", onOutput);
            child.stderr.on("data", onOutput);
            child.on("error", reject);
            child.on("exit", () => reject(new Error("the node exited")));
        });
        const ready = withDeadline("the node listens", listening).catch((cause) => {
            kill();
            throw new Error(`the node did not start:\n${log}`, { cause });
        });
        return { child, ready, log: () => log };
    };
    let running = start();
    await running.ready;
    const isUp = () => running.child.exitCode === null && running.child.signalCode === null;
    const end = async (signal) => {
        if (!isUp()) return;
        const { child } = running;
        const exited = new Promise((resolve) => child.once("exit", resolve));
        child.kill(signal);
        await withDeadline(`the node exits on ${signal}`, exited).finally(() => child.kill("SIGKILL"));
    };
    return {
        url: `http://127.0.0.1:${at}`,
        port: at,
        data: folder,
        /** The token of the setup link, which a node prints until it has an owner. */
        setupToken: isSetUp
            ? null
            : await until(
                  () => running.log().match(/\/setup#([\w.~=-]+)/)?.[1],
                  WAIT_MS,
                  "the node prints its setup link",
              ),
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

/** A free port below the ephemeral range. */
export async function freePort() {
    for (let attempt = 0; attempt < PORT_ATTEMPTS; attempt++) {
        const port = 20_000 + Math.floor(Math.random() * 12_000);
        const isFree = await new Promise((resolve) => {
            const server = createServer().once("error", () => resolve(false));
            server.listen(port, "127.0.0.1", () => server.close(() => resolve(true)));
        });
        if (isFree) return port;
    }
    throw new Error(`no free port in ${PORT_ATTEMPTS} attempts`);
}

/** Makes a REST request and returns its JSON body. Throws unless it succeeds. */
export async function call(url, token, method, path, body, headers = {}) {
    const response = await timedFetch(url + path, {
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

/** Signs in, and returns a function that makes REST requests as that user. */
export async function caller(url, name) {
    const { access_token } = await call(url, null, "POST", "/v1/auth/login", { name, password: PASSWORD });
    return (method, path, body) => call(url, access_token, method, path, body);
}

/** Runs a `hubbub` command, and returns its exit code and output. */
export const command = (argv, env = {}) =>
    execute(PROGRAM, argv, { env: { ...process.env, ...env } }).then(
        ({ stdout, stderr }) => [0, stdout + stderr],
        (error) => (Number.isInteger(error.code) ? [error.code, error.stdout + error.stderr] : Promise.reject(error)),
    );
