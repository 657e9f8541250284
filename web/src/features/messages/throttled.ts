/**
 * Throttles a value: occasional changes pass at once, and constant ones at most twenty times a second. Small, frequent
 * updates keep tasks short, so a slow device stays responsive.
 */

import type { Readable } from "@hubbub/sdk";
import { createStore } from "@/lib/store.ts";

/** Throttling starts at roughly this many changes a second. */
const BUSY_THRESHOLD = 15;
const HALF_LIFE_MS = 500;
const INTERVAL_MS = 50;
/** The pause after an update, as a multiple of its render time. */
const PAUSE_FACTOR = 3;
const IDLE_AFTER_MS = 500;

export class Throttled<T> implements Readable<T> {
    private shown: T;
    private isWatched = false;
    /** Whether the value is being throttled. */
    readonly isBusy = createStore(false);

    /** Urgent changes bypass the throttle. */
    constructor(
        private readonly source: Readable<T>,
        private readonly isUrgent: (next: T, shown: T) => boolean,
        /** Counts the changes between two values, since a busy page receives them in batches. */
        private readonly between: (next: T, before: T) => number,
        private readonly now: () => number = () => performance.now(),
    ) {
        this.shown = source.get();
    }

    get = (): T => {
        if (!this.isWatched) this.shown = this.source.get();
        return this.shown;
    };

    subscribe = (changed: () => void): (() => void) => {
        let timer: ReturnType<typeof setTimeout> | undefined;
        let calm: ReturnType<typeof setTimeout> | undefined;
        let [changes, changedAt, shownAt, took] = [0, 0, 0, 0];
        const show = () => {
            clearTimeout(timer);
            timer = undefined;
            shownAt = this.now();
            this.shown = this.source.get();
            changed();
            // Subscribers render before the next task, so this measures their render time.
            if (this.isBusy.get()) setTimeout(() => (took = this.now() - shownAt));
        };
        this.isWatched = true;
        this.shown = this.source.get();
        let before = this.shown;
        const end = this.source.subscribe(() => {
            const at = this.now();
            const next = this.source.get();
            changes = changes * 0.5 ** ((at - changedAt) / HALF_LIFE_MS) + this.between(next, before);
            before = next;
            changedAt = at;
            const isBusy = changes >= BUSY_THRESHOLD;
            this.isBusy.set(isBusy);
            clearTimeout(calm);
            if (isBusy) calm = setTimeout(() => this.isBusy.set(false), IDLE_AFTER_MS);
            const dueAt = isBusy ? shownAt + INTERVAL_MS + took * PAUSE_FACTOR : at;
            if (dueAt <= at || this.isUrgent(next, this.shown)) show();
            else timer ??= setTimeout(show, dueAt - at);
        });
        return () => {
            this.isWatched = false;
            clearTimeout(timer);
            clearTimeout(calm);
            end();
        };
    };
}
