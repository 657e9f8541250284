import type { Timers } from "./timers.ts";

/** Delays the worker, so that it does not compete with the page load. */
const START_AFTER_MS = 3_000;

/** The part of a `Worker` that is used. */
export interface Ticker {
    postMessage(message: { id: number; ms?: number }): void;
    onmessage: ((event: MessageEvent<number>) => void) | null;
    onerror: ((event: ErrorEvent) => void) | null;
}

/**
 * Timers that stay accurate in a hidden page. Browsers throttle a hidden page's timers to once a minute, too slow for
 * heartbeats, but do not throttle a worker's. Falls back to page timers if there is no worker.
 */
export function backgroundTimers(
    makeTicker: () => Ticker = () => new Worker(new URL("./ticker.ts", import.meta.url), { type: "module" }),
): Timers {
    const waiting = new Map<number, { run: () => void; due: number }>();
    let lastId = 0;
    let ticker: Ticker | null = null;

    const ring = (id: number) => {
        const timer = waiting.get(id);
        waiting.delete(id);
        timer?.run();
    };
    const ringHere = (id: number, ms: number) => void setTimeout(() => ring(id), ms);

    const start = () => {
        try {
            ticker = makeTicker();
            ticker.onmessage = ({ data }) => ring(data);
            ticker.onerror = () => {
                ticker = null;
                for (const [id, { due }] of waiting) ringHere(id, Math.max(0, due - performance.now()));
            };
        } catch {
            // Fall back to page timers.
        }
    };
    setTimeout(start, START_AFTER_MS);
    return {
        set(run, ms) {
            const id = ++lastId;
            waiting.set(id, { run, due: performance.now() + ms });
            if (ticker) ticker.postMessage({ id, ms });
            else ringHere(id, ms);
            return id;
        },
        clear(timer) {
            if (waiting.delete(timer as number)) ticker?.postMessage({ id: timer as number });
        },
    };
}
