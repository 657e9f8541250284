/** Deadlines for everything that a journey waits for. Each error names the step, and its stack leads to the caller. */

import { execFile } from "node:child_process";
import { setTimeout as sleep } from "node:timers/promises";
import { promisify } from "node:util";

/** Longest wait for a state. The other deadlines are multiples of it, so a busy machine only has to raise this one. */
export const WAIT_MS = Number(process.env.HUBBUB_WAIT_MS ?? 15_000);
/** Longest time for one operation: a request, a command, a call into the browser, a start or a shutdown. */
export const STEP_MS = 4 * WAIT_MS;
const POLL_INTERVAL_MS = 50;

/** The timeout error of the step that began last. */
let latest;

const timeoutError = (step, ms) => new Error(`timed out after ${ms} ms: ${step}`);

/** A function or value on one short line. */
export const summary = (value) => String(value).slice(0, 400).replace(/\s+/g, " ");

/** Settles like `promise`, or rejects after `ms`. The work itself is not cancelled. */
export function withDeadline(step, promise, ms = STEP_MS) {
    // Created here, since the stack of a timer does not show the caller.
    const error = timeoutError(step, ms);
    latest = error;
    let timer;
    const expired = new Promise((_, reject) => {
        timer = setTimeout(() => {
            if (latest !== error) error.latestStep = latest.stack.replace(/^.*? ms: /, "");
            reject(error);
        }, ms);
    });
    return Promise.race([promise, expired]).finally(() => clearTimeout(timer));
}

/** Gives these methods of `target` a deadline. */
export function addDeadlines(label, target, methods = Object.keys(target)) {
    for (const name of methods) {
        const method = target[name];
        target[name] = function (...args) {
            return withDeadline(`${label}.${name}(${summary(args[0] ?? "")})`, method.apply(this, args));
        };
    }
    return target;
}

/** Polls until `check` returns a truthy value, and returns that. A check that never settles fails after `ms` too. */
export async function until(check, ms = WAIT_MS, step = summary(check)) {
    const end = performance.now() + ms;
    for (;;) {
        const isLast = performance.now() >= end;
        const value = await withDeadline(step, check(), ms);
        if (value) return value;
        if (isLast) throw timeoutError(step, ms);
        await sleep(POLL_INTERVAL_MS);
    }
}

/** `fetch` with a deadline, which also covers reading the body. */
export function timedFetch(url, options = {}) {
    const error = timeoutError(`${options.method ?? "GET"} ${url}`, STEP_MS);
    const controller = new AbortController();
    setTimeout(() => controller.abort(error), STEP_MS).unref();
    return fetch(url, { ...options, signal: controller.signal });
}

/** Runs a program and returns `{ stdout, stderr }`. It is killed at the deadline. */
export function execute(program, args, options = {}) {
    const running = promisify(execFile)(program, args, options);
    return withDeadline([program, ...args].join(" "), running).finally(() => running.child.kill("SIGKILL"));
}
