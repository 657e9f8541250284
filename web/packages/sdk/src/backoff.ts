/** Backoff, and retries after transient errors. */

import { asRefusal } from "./refusal.ts";
import type { Timers } from "./timers.ts";

const BACKOFF_MS_MIN = 500;
const BACKOFF_MS_MAX = 30_000;
/** These errors usually clear in well under a second. */
const TRANSIENT_CODES = ["moving", "busy", "unavailable", "rate_limited"];
const TRIES_MAX = 4;
/** A user is waiting, so fail instead of delaying a retry for longer than this. */
const WAIT_MS_MAX = 5_000;

/** Full jitter: any wait up to the bound is equally likely. `attempt` counts from 0. */
export function backoffMs(attempt: number, random: () => number): number {
    return random() * Math.min(BACKOFF_MS_MAX, BACKOFF_MS_MIN * 2 ** Math.min(attempt, 16));
}

/** Retries a request after transient errors. Only for idempotent requests. */
export async function withRetries<T>(request: () => Promise<T>, timers: Timers, random = Math.random): Promise<T> {
    for (let attempt = 0; ; attempt++) {
        try {
            return await request();
        } catch (error) {
            const { code, retryAfterMs } = asRefusal(error);
            const ms = retryAfterMs ?? backoffMs(attempt, random);
            if (!TRANSIENT_CODES.includes(code) || attempt + 1 >= TRIES_MAX || ms > WAIT_MS_MAX) throw error;
            await new Promise<void>((resolve) => void timers.set(resolve, ms));
        }
    }
}
