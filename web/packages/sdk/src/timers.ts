/** An opaque timer handle. */
export type Timer = unknown;

/** Injectable timers: tests control them, and a page uses ones that are not throttled in the background. */
export interface Timers {
    set(run: () => void, ms: number): Timer;
    clear(timer: Timer | null): void;
}

export const plainTimers: Timers = {
    set: (run, ms) => setTimeout(run, ms),
    clear: (timer) => {
        if (timer !== null) clearTimeout(timer as ReturnType<typeof setTimeout>);
    },
};
