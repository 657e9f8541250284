/**
 * Pending reactions, pins, edits and deletions: stored, shared with other tabs, and sent one at a time.
 *
 * Invariants
 *  - a change is applied once or refused; a refusal goes to the caller, or to `state.refusedChanges` if there is none;
 *  - previews are laid over a timeline and never become part of it, so they are never cached as confirmed;
 *  - tabs take turns if the browser supports locks, and send only changes that are still stored.
 *
 * Failure: on temporary errors a change is tried up to `TRIES_MAX` times; while disconnected, changes wait.
 */

import type { Api } from "./api.ts";
import { backoffMs } from "./backoff.ts";
import { type Change, type ChangeNews, type QueuedChange, subjectOf, withChanges } from "./change.ts";
import { ChangeSender } from "./change-sender.ts";
import type { Clock } from "./clock.ts";
import type { Connection } from "./connection.ts";
import { newKey } from "./key.ts";
import type { OfflineCache } from "./offline-cache.ts";
import { asRefusal, Refusal } from "./refusal.ts";
import type { State } from "./state.ts";
import type { Timeline } from "./timeline.ts";
import type { Timelines } from "./timelines.ts";
import type { Timers } from "./timers.ts";
import type { RoomId, Seq } from "./types.ts";

/** Far more than a person makes while offline. Further changes are refused as `busy`. */
const QUEUE_MAX = 200;
/** With backoff, these attempts take about a minute. */
const TRIES_MAX = 8;
/** A tab that holds the lock longer than a request can take has been suspended. */
const LOCK_TIMEOUT_MS = 20_000;
/** The longest wait for the storage. */
const STORAGE_MS_MAX = 1_000;
const REFUSED_MAX = 20;

interface Entry {
    readonly queued: QueuedChange;
    readonly caller?: { resolve(answer: object): void; reject(refusal: Refusal): void };
    isStored: Promise<boolean>;
    /** Whether other tabs may know of it, and may have sent it. */
    isShared: boolean;
    tries: number;
}

export interface ChangesOptions {
    state: State;
    api: Api;
    timelines: Timelines;
    timers: Timers;
    connection: () => Connection | null;
    cache: Promise<OfflineCache | null>;
    clock: Clock;
}

export class Changes {
    private queue: Entry[] = [];
    /** Changes answered before their event arrived. They stay previewed until then, so that nothing flickers. */
    private answered: { queued: QueuedChange; seq: Seq }[] = [];
    /** The event of the last change, which the timeline may not have yet. */
    private last: { room: RoomId; seq: Seq; restoredAt: string | undefined } | null = null;
    private lastMs = 0;
    private sending: Entry | null = null;
    private isRunning = false;
    private hasStorage = false;
    private readonly sender: ChangeSender;
    private readonly cache: Promise<OfflineCache | null>;

    constructor(private readonly options: ChangesOptions) {
        this.sender = new ChangeSender(options.state, options.api, options.connection);
        options.timelines.preview = (room, line) => this.preview(room, line);
        this.cache = options.cache.then(async (cache) => {
            if (cache) cache.onChangeNews = (news) => this.receive(news);
            this.hasStorage = cache !== null;
            await cache?.loaded;
            return cache;
        });
    }

    /** Settles when the server answers. */
    add(change: Change): Promise<object> {
        const { state, timelines, connection, clock } = this.options;
        return new Promise((resolve, reject) => {
            // These have no preview: the caller reports that they were not sent and keeps the typed text.
            if ((change.op === "edit" || change.op === "delete") && !connection()?.isReady) {
                return reject(Refusal.disconnected());
            }
            for (const entry of this.queue) {
                if (subjectOf(entry.queued.change) === subjectOf(change)) void this.finish(entry);
            }
            if (this.queue.length >= QUEUE_MAX) {
                return reject(new Refusal({ code: "busy", message: "Too many changes wait.", retryable: true }));
            }
            this.lastMs = Math.max(clock.now(), this.lastMs + 1);
            const ts = timelines.get(change.room).messages.find(({ seq }) => seq === change.seq)?.ts;
            const queued = { id: newKey(this.lastMs), change, ts, restoredAt: state.restoredAt ?? "" };
            const isStored = this.store(queued.id, queued);
            this.queue.push({ queued, caller: { resolve, reject }, isStored, isShared: false, tries: 0 });
            this.redraw(change.room);
            state.notifications.flush();
            void this.run();
        });
    }

    /** Resumes sending, including changes left by an earlier visit or a closed tab. */
    resume(): void {
        void this.run();
        void this.cache.then(async (cache) => {
            const stored = ((await cache?.list("change/")) ?? []).map(([, queued]) => queued as QueuedChange);
            for (const queued of stored.sort((one, other) => (one.id < other.id ? -1 : 1))) this.adopt(queued);
        });
    }

    /** Called on sign-out. The cache decides whether stored changes are kept. */
    forget(): void {
        for (const { caller } of this.queue) caller?.reject(Refusal.signedOut());
        this.queue = [];
        this.answered = [];
    }

    private adopt(queued: QueuedChange): void {
        const known = [this.sending, ...this.queue].some((entry) => entry?.queued.id === queued.id);
        if (known || this.queue.length >= QUEUE_MAX) return;
        this.queue.push({ queued, isStored: Promise.resolve(true), isShared: true, tries: 0 });
        this.redraw(queued.change.room);
        void this.run();
    }

    private receive(news: ChangeNews): void {
        if ("waiting" in news) this.adopt(news.waiting);
        const entry = "over" in news && this.queue.find(({ queued }) => queued.id === news.over);
        if (entry) this.settle(entry, news.why && new Refusal(news.why));
    }

    private async run(): Promise<void> {
        if (!this.options.connection()?.isReady) return this.share();
        if (this.isRunning) return;
        this.isRunning = true;
        while (this.queue.length && this.options.connection()?.isReady) {
            const ms = await this.inTurn(() => this.sendFirst());
            if (ms) await this.pause(ms);
        }
        this.isRunning = false;
        this.share();
    }

    /** Lets other tabs show waiting changes, and send them if this tab closes. */
    private share(): void {
        for (const entry of this.queue) {
            if (entry.isShared) continue;
            entry.isShared = true;
            void Promise.all([this.cache, entry.isStored]).then(([cache, isStored]) => {
                if (isStored && this.queue.includes(entry)) cache?.share({ waiting: entry.queued });
            });
        }
    }

    /** Returns the delay before the next attempt. */
    private async sendFirst(): Promise<number> {
        const [entry] = this.queue;
        if (!entry || (entry.isShared && !(await this.isStillDue(entry)))) return 0;
        const { queued } = entry;
        const { room } = queued.change;
        this.sending = entry;
        try {
            const seq = await this.sender.send(queued, () => this.noteTry(entry));
            if (seq) this.last = { room, seq, restoredAt: this.options.state.restoredAt };
            await this.finish(entry, undefined, seq);
        } catch (error) {
            const refusal = asRefusal(error);
            // Kept for when the same person signs in again.
            if (refusal.code === "signed_out" && ++entry.tries < TRIES_MAX) return LOCK_TIMEOUT_MS;
            if (refusal.retryable && ++entry.tries < TRIES_MAX) {
                return refusal.code === "disconnected"
                    ? 0
                    : (refusal.retryAfterMs ?? backoffMs(entry.tries, Math.random));
            }
            await this.finish(entry, refusal);
        } finally {
            this.sending = null;
        }
        return 0;
    }

    /** False if another tab has already sent it. Also picks up an attempt that another tab recorded. */
    private async isStillDue(entry: Entry): Promise<boolean> {
        const read = async () => ((await entry.isStored) ? (await this.cache)?.read(`change/${entry.queued.id}`) : {});
        const stored = await this.soon(read(), {});
        if (stored === undefined) this.settle(entry);
        else Object.assign(entry.queued, stored);
        return this.queue.includes(entry);
    }

    private noteTry(entry: Entry): void {
        const { state, timelines } = this.options;
        const { queued } = entry;
        const { room } = queued.change;
        if (!this.queue.includes(entry)) throw Refusal.disconnected();
        if (queued.triedAfter !== undefined && queued.restoredAt === state.restoredAt) return;
        const last = this.last?.room === room && this.last.restoredAt === state.restoredAt ? this.last.seq : 0;
        const triedAfter = Math.max(last, timelines.get(room).applied, state.rooms.get().get(room)?.head ?? 0);
        Object.assign(queued, { triedAfter, restoredAt: state.restoredAt });
        entry.isStored = this.store(queued.id, queued);
    }

    /** Removes a finished change from this tab, the storage and other tabs. `seq` is that of its event. */
    private async finish(entry: Entry, refusal?: Refusal, seq = 0): Promise<void> {
        if (!this.settle(entry, refusal, seq)) return;
        await this.soon(this.store(entry.queued.id, undefined), false);
        void this.cache.then((cache) => cache?.share({ over: entry.queued.id, why: refusal?.body() }));
    }

    /** Finishes a change in this tab. Returns false if it was already finished. */
    private settle(entry: Entry, refusal?: Refusal, seq = 0): boolean {
        if (!this.queue.includes(entry)) return false;
        const { queued, caller } = entry;
        const { refusedChanges } = this.options.state;
        this.queue = this.queue.filter((other) => other !== entry);
        const others = this.answered.filter((other) => subjectOf(other.queued.change) !== subjectOf(queued.change));
        if (seq) this.answered = [...others.slice(-QUEUE_MAX), { queued, seq }];
        this.redraw(queued.change.room);
        if (!refusal) caller?.resolve(seq ? { event_seq: seq } : { repeat: true });
        else if (caller) caller.reject(refusal);
        else refusedChanges.set([...refusedChanges.get(), { change: queued.change, refusal }].slice(-REFUSED_MAX));
        return true;
    }

    private preview(room: RoomId, line: Timeline): Timeline {
        if (!this.queue.length && !this.answered.length) return line;
        const isOf = ({ queued }: { queued: QueuedChange }) => queued.change.room === room;
        const isAwaited = (seq: Seq) => line.loaded && seq > line.applied;
        const { restoredAt } = this.options.state;
        this.answered = this.answered.filter(
            (one) => one.queued.restoredAt === restoredAt && (!isOf(one) || isAwaited(one.seq)),
        );
        const changes = [...this.answered, ...this.queue].filter(isOf).map(({ queued }) => queued);
        return withChanges(line, changes);
    }

    private redraw(room: RoomId): void {
        const line = this.options.timelines.get(room);
        this.options.state.timelines.set(room, this.preview(room, line.confirmed ?? line));
    }

    private async store(id: string, queued: QueuedChange | undefined): Promise<boolean> {
        return (await (await this.cache)?.write(`change/${id}`, queued)) ?? false;
    }

    private async inTurn(send: () => Promise<number>): Promise<number> {
        const { locks } = this.options.api;
        if (!locks || !this.hasStorage) return send();
        // Go ahead without the lock if the browser blocks locks, or a suspended tab holds it.
        return locks.request("hubbub.changes", { signal: AbortSignal.timeout(LOCK_TIMEOUT_MS) }, send).catch(send);
    }

    private pause(ms: number): Promise<void> {
        return new Promise((resolve) => void this.options.timers.set(resolve, ms));
    }

    /** The storage's result, or `instead` if it fails or is slow. */
    private soon<T>(answer: Promise<T>, instead: T): Promise<T> {
        const { timers } = this.options;
        return new Promise((resolve) => {
            const timer = timers.set(() => resolve(instead), STORAGE_MS_MAX);
            void answer.then(resolve, () => resolve(instead)).finally(() => timers.clear(timer));
        });
    }
}
