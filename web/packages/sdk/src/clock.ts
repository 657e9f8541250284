import type { Timestamp } from "./types.ts";

/** A larger change in the offset means that the local clock was adjusted. */
const DRIFT_MS_MAX = 60_000;

/** Estimates the server's time, since the local clock may be far off. */
export class Clock {
    private aheadMs: number | null = null;

    constructor(private readonly local: () => number) {}

    /** Records the server's time. Returns whether the local clock was adjusted since the last call. */
    learn(time: Timestamp | undefined): boolean {
        const server = Date.parse(time ?? "");
        if (!Number.isFinite(server)) return false;
        const [before, now] = [this.aheadMs, server - this.local()];
        this.aheadMs = now;
        return before !== null && Math.abs(now - before) > DRIFT_MS_MAX;
    }

    now = (): number => this.local() + (this.aheadMs ?? 0);
}
