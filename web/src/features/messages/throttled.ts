/**
 * Passes on what a value becomes: at once while it changes now and then, up to twenty times a second while it does all the
 * time. Often and little at a time is shorter work than seldom and much, and a slow computer is left time for the reader.
 */

import type { Readable } from "@hubbub/sdk";
import { createStore } from "@/lib/store.ts";

/** Changes of the last second, roughly, from which on it is throttled. */
const BUSY = 15;
const HALF_LIFE_MS = 500;
const EVERY_MS = 50;
/** So many times as long as it took to draw the last change, nothing is passed on. */
const REST = 3;
const CALM_AFTER_MS = 500;

export class Throttled<T> implements Readable<T> {
    private shown: T;
    private isWatched = false;
    /** It changes all the time. */
    readonly isBusy = createStore(false);

    /** What is urgent is passed on at once, however busy it is. */
    constructor(
        private readonly source: Readable<T>,
        private readonly isUrgent: (next: T, shown: T) => boolean,
        /** How many changes there were between the two: a busy page hears of several at once. */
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
            // What watches is drawn before the next task.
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
            const isBusy = changes >= BUSY;
            this.isBusy.set(isBusy);
            clearTimeout(calm);
            if (isBusy) calm = setTimeout(() => this.isBusy.set(false), CALM_AFTER_MS);
            const dueAt = isBusy ? shownAt + EVERY_MS + took * REST : at;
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
