/** The client of one signed-in person: keeps `state` up to date from the connection. No DOM. */

import { Api } from "./api.ts";
import { withRetries } from "./backoff.ts";
import { until } from "./cell.ts";
import { Changes } from "./changes.ts";
import { ClientActions } from "./client-actions.ts";
import type { ClientOptions, Drafts } from "./client-options.ts";
import { Clock } from "./clock.ts";
import { Connection } from "./connection.ts";
import type { Phase } from "./connection-options.ts";
import { Directory } from "./directory.ts";
import type { OfflineCache } from "./offline-cache.ts";
import { Outbox } from "./outbox.ts";
import { People } from "./people.ts";
import { Pushes } from "./pushes.ts";
import { ReadMarkers } from "./read-markers.ts";
import { socketUrl } from "./socket-url.ts";
import { State } from "./state.ts";
import { Threads } from "./threads.ts";
import type { TimelineAction } from "./timeline.ts";
import { Timelines } from "./timelines.ts";
import { plainTimers, type Timer, type Timers } from "./timers.ts";
import type { Hello, Identified, Preferences, Resumed, RoomId, SignedIn, Synced } from "./types.ts";

/** A tab that is hidden for less than this keeps its subscriptions. */
const PAUSE_AFTER_MS = 10_000;
/** The longest that connecting waits for the stored cursors, which save reading whole lists. */
const CURSORS_MS_MAX = 1_000;

export class Client extends ClientActions {
    readonly api: Api;
    readonly state: State;
    readonly people: People;
    readonly directory: Directory;
    readonly timelines: Timelines;
    protected connection: Connection | null = null;
    /** Drafts by room, kept across restarts. `DraftSync` shares them with other devices. */
    readonly drafts: Drafts;
    private readonly clock: Clock;
    /** Loaded on demand, so that it does not delay the first paint. */
    private readonly cache: Promise<OfflineCache | null>;
    protected readonly changes: Changes;
    protected readonly markers: ReadMarkers;
    /** From the last `hello`. */
    private restoredAt = "";
    private readonly now: () => number;
    readonly outbox: Outbox;
    private readonly pushes: Pushes;
    private readonly threads: Threads;
    private readonly timers: Timers;
    /** The latest preferences from the server. */
    private preferences: Preferences | undefined;
    private isHidden = false;
    /** The visibility last reported on this connection. */
    private reportedHidden = false;
    private pauseTimer: Timer | null = null;

    constructor(private readonly options: ClientOptions = {}) {
        super();
        const { timers = plainTimers, now = Date.now, storage, storageAfter, restAfter } = options;
        const connection = () => this.connection;
        const isOpen = (room: RoomId) => this.timelines.isOpen(room);
        this.now = now;
        this.timers = timers;
        this.clock = new Clock(now);
        this.api = new Api(options);
        this.state = new State(options.schedule);
        const learned = () => this.withCache((cache) => cache.touch("people"));
        this.people = new People(this.state, this.api, connection, now, timers, learned);
        this.timelines = new Timelines(this.state, this.api, connection, timers, {
            restore: async (room) => (await this.cache)?.restore(room),
            changed: (room, action) => this.changed(room, action),
            moved: () => this.threads.follow(),
        });
        this.timelines.countsLater = !!options.defer;
        this.threads = new Threads(this.api, timers, this.timelines, options.defer?.() ?? restAfter);
        this.outbox = new Outbox({
            state: this.state,
            clock: this.clock,
            timers,
            now,
            connection,
            apply: (room, action) => this.timelines.apply(room, action),
            changed: (room, key, row) => this.withCache((cache) => cache.outgoing(room, key, row)),
        });
        this.markers = new ReadMarkers(this.state, connection, timers, isOpen);
        this.directory = new Directory(this.state, this.api, connection, this.timelines, this.people);
        this.pushes = new Pushes(this.state, this.people, this.timelines, this.directory, (room) =>
            this.threads.news(room),
        );
        const { state, api, timelines, outbox, markers, clock } = this;
        const parts = { state, api, timelines, outbox, markers, clock, timers, connection };
        const cache =
            storage &&
            Promise.resolve(storageAfter)
                .then(() => import("./offline-cache.ts"))
                .then(({ OfflineCache }) => new OfflineCache({ ...parts, storage }));
        // The client works without it, but keeps nothing across restarts.
        this.cache = cache ? cache.catch(() => null) : Promise.resolve(null);
        this.changes = new Changes({ ...parts, cache: this.cache });
        if (storage) this.resumeChanges();
        this.drafts = {
            of: (room) => this.state.drafts.of(room),
            set: (room, text) => {
                this.state.drafts.set(room, text);
                this.withCache((cache) => cache.draft(room));
                this.emit("draft", room);
            },
        };
    }

    async signIn(body: { name: string; password: string; totp?: string }): Promise<SignedIn> {
        const answer = await this.api.signIn(body);
        this.start();
        return answer;
    }

    /** Connects, and stays connected until `stop`. Needs a session, either new or from an earlier visit. */
    start(): void {
        if (this.connection) return;
        const { device, makeSocket, timers } = this.options;
        const { storage, storageAfter } = this.options;
        const recalled =
            storage &&
            !storageAfter &&
            new Promise((resolve) => {
                this.timers.set(() => resolve(null), CURSORS_MS_MAX);
                void this.loaded.then(resolve);
            });
        this.connection = new Connection({
            url: socketUrl(this.options.url),
            token: async (renew) => (await Promise.all([this.api.token(renew), recalled]))[0],
            tokenLeftMs: () => this.api.tokenLeftMs(),
            cursors: () => this.timelines.cursors(),
            sync: () => {
                this.reportedHidden = this.isHidden;
                const cursors = this.directory.cursors();
                return {
                    cursors: this.state.accepts(this.restoredAt) ? cursors : {},
                    hidden: this.isHidden,
                    preferences: this.preferences?.cursor ?? "",
                };
            },
            ...(device ? { device } : {}),
            ...(makeSocket ? { makeSocket } : {}),
            ...(timers ? { timers } : {}),
            on: {
                phase: (phase, retryInMs) => this.phase(phase, retryInMs),
                hello: (hello) => this.hello(hello),
                time: (time) => this.learnTime(time),
                identified: (answer, synced) => this.identified(answer, synced),
                resumed: (answer, synced) => this.resumed(answer, synced),
                push: (push) => {
                    this.pushes.receive(push);
                    if (push.ev === "notify") this.emit("notify", push);
                    this.emit("push", push);
                },
                ended: (refusal) => {
                    void this.leave(true);
                    this.emit("ended", refusal);
                },
            },
        });
    }

    /** Disconnects. The state stays in memory, and `start` resumes from it. */
    stop(): void {
        this.connection?.close();
        this.connection = null;
        this.pause();
        this.closeParts();
        this.threads.close();
        this.withCache((cache) => cache.pause());
        this.save();
    }

    private closeParts(): void {
        for (const part of [this.people, this.markers, this.outbox]) part.close();
    }

    /** Ends the session and forgets its state. Returns whether the server was reached. */
    async signOut(): Promise<boolean> {
        const isOver = this.api.signOut();
        await this.leave();
        return isOver;
    }

    /**
     * Stops, and forgets the person, as when another tab has signed out. With `keepUnsent` their drafts and unsent
     * messages are restored when the same person signs in.
     */
    async leave(keepUnsent = false): Promise<void> {
        this.stop();
        this.api.forget();
        await (await this.cache)?.forget(keepUnsent);
        this.forget();
    }

    private forget(): void {
        this.markers.unconfirmed.clear();
        this.changes.forget();
        this.preferences = undefined;
        this.state.clear();
    }

    /** To be called when the network is back or the page becomes visible. */
    wake(): void {
        this.connection?.wake();
    }

    /**
     * Reports whether the client is in the background. A hidden client keeps its badges and `notify`, but soon stops
     * following its open rooms, at once if it has not started. It catches up when shown.
     */
    setHidden(isHidden: boolean): void {
        if (isHidden === this.isHidden) return;
        this.isHidden = isHidden;
        this.reportVisibility();
        if (isHidden && this.connection) this.pauseTimer = this.timers.set(() => this.pause(), PAUSE_AFTER_MS);
        else this.pause();
    }

    private pause(): void {
        this.timers.clear(this.pauseTimer);
        this.timelines.pause(this.isHidden);
        this.people.pause(this.isHidden);
    }

    private reportVisibility(): void {
        if (this.reportedHidden === this.isHidden || !this.connection?.isReady) return;
        this.reportedHidden = this.isHidden;
        withRetries(() => this.request("visibility", { hidden: this.isHidden }), this.timers).catch(() => {
            // The next connection reports visibility with `sync`.
        });
    }

    /** Stores pending changes. To be called when the page may be closed. */
    save(): void {
        this.withCache((cache) => cache.save());
    }

    /** Resolves once the client is connected and knows its rooms. */
    ready(): Promise<void> {
        return until(this.state.connection, ({ phase }) => phase === "ready");
    }

    /** Resolves once the last visit's drafts and unsent messages are restored. */
    get loaded(): Promise<void> {
        return this.cache.then((cache) => cache?.loaded);
    }

    /** The server's time in milliseconds, independent of the local clock. */
    serverNow(): number {
        return this.clock.now();
    }

    private phase(phase: Phase, retryInMs?: number): void {
        const before = this.state.connection.get();
        const retryAt = retryInMs === undefined ? null : this.now() + retryInMs;
        this.state.changeConnection({ phase, since: phase === before.phase ? before.since : this.now(), retryAt });
    }

    private hello({ node, version, limits, time, restored_at = "" }: Hello): void {
        if (restored_at !== this.restoredAt) this.connection?.forgetSession();
        this.restoredAt = restored_at;
        const before = this.state.connection.get();
        this.learnTime(time);
        const isOutdated = before.isOutdated || (before.version !== null && before.version !== version);
        this.state.changeConnection({ node, version, isOutdated, limits: { ...before.limits, ...limits } });
    }

    private learnTime(time: Hello["time"]): void {
        // These deadlines are invalid after a clock change; the server will report them again.
        if (this.clock.learn(time)) this.state.slowUntil.clear();
    }

    private identified(answer: Identified, synced: Synced): void {
        const known = this.state.me.get();
        if (known && known.id !== answer.user.id) {
            this.closeParts();
            this.forget();
        }
        if (!this.state.accepts(this.restoredAt)) this.restored();
        this.state.me.set({ ...this.state.me.get(), ...answer.user });
        this.withCache((cache) => void cache.own(answer.user));
        this.people.learn([answer.user]);
        this.learnPreferences(synced);
        this.directory.identified(answer, synced);
        this.onConnected({});
    }

    /** Discards the state from before the server was restored from a backup. The new session reloads it. */
    private restored(): void {
        this.state.restoredAt = this.restoredAt;
        this.markers.unconfirmed.clear();
        this.state.setRooms([]);
        this.state.lists.set(new Map());
        this.timelines.reset();
        this.people.reset();
        this.withCache((cache) => cache.restored());
        this.emit("restored", this.restoredAt);
    }

    private resumed(answer: Resumed, synced: Synced): void {
        this.learnPreferences(synced);
        this.directory.resumed(answer, synced);
        this.onConnected(answer.rooms ?? {});
    }

    private learnPreferences({ preferences = this.preferences }: Synced = {}): void {
        this.preferences = preferences;
        this.state.preferences.set(preferences ?? null);
        if (preferences) this.state.me.set(preferences.me);
    }

    private onConnected(subscribed: Resumed["rooms"]): void {
        this.reportVisibility();
        this.timelines.connected(subscribed);
        this.threads.follow();
        this.outbox.resume();
        this.markers.flush();
        this.people.watchSoon();
        this.withCache((cache) => cache.sweepSoon(this.options.defer));
        this.resumeChanges();
    }

    private resumeChanges(): void {
        Promise.resolve(this.options.restAfter)
            .then(() => this.changes.resume())
            .catch(() => {});
    }

    private changed(room: RoomId, action: TimelineAction): void {
        this.withCache((cache) => cache.touch(`room/${room}`));
        if ("page" in action) {
            this.people.learn(action.page.users ?? []);
            for (const { by } of action.page.messages) this.people.need(by);
        }
        if (action.type === "event") this.threads.receive(action.event);
        if (action.type === "thread") {
            const { room: id, title: name } = action.thread;
            this.state.changeRoom(id, (entry) => (name && name !== entry.name ? { ...entry, name } : entry));
        }
        const bringsThreads = "page" in action || (action.type === "event" && action.event.type === "thread.created");
        if (bringsThreads) this.threads.follow();
    }

    private withCache(use: (cache: OfflineCache) => void): void {
        void this.cache.then((cache) => cache && use(cache));
    }
}
