/**
 * The rooms on screen: followed live, loaded page by page, and repaired from the log.
 *
 * Invariants
 *  - a room that is open is subscribed `live` unless the client is paused; of the others, only those given to
 *    `followUnread` are subscribed;
 *  - if several windows are requested, the last request wins.
 *
 * Failure: a gap in a room is filled from its log; if that is not possible, a fresh page is loaded.
 */

import type { Api } from "./api.ts";
import { withRetries } from "./backoff.ts";
import type { Connection } from "./connection.ts";
import { seqOfDate } from "./date-search.ts";
import { asRefusal } from "./refusal.ts";
import { can } from "./rights.ts";
import { withHead } from "./rooms.ts";
import type { State } from "./state.ts";
import { reduceTimeline, type Timeline, type TimelineAction } from "./timeline.ts";
import type { Timers } from "./timers.ts";
import type { History, Page, RoomEvent, RoomId, Seq } from "./types.ts";

const PAGE = 50;
/** Timelines kept for a quick return. */
const TIMELINES_MAX = 30;
/** Limits concurrent subscription changes, so that a thousand of them do not block other requests. */
const CONCURRENCY = 3;
const LOG_PAGE = 100;
/** Gaps longer than this are not worth replaying: the newest page is read instead. */
const GAP_EVENTS_MAX = 1_000;

export interface TimelineHooks {
    /** Fills a room's empty timeline from the cache. */
    restore(room: RoomId): Promise<void>;
    changed(room: RoomId, action: TimelineAction): void;
    /** The set of live rooms has changed. */
    moved(): void;
}

type Where = { before?: Seq; after?: Seq; around?: Seq; limit?: number };

export class Timelines {
    /** How many views show a room. */
    private readonly views = new Map<RoomId, number>();
    /** Open rooms that this session has been asked to follow live. */
    private readonly entered = new Set<RoomId>();
    /** Rooms that are not followed live, and whose subscription has yet to be changed or ended. */
    private readonly left = new Set<RoomId>();
    private leaving = 0;
    /** The rooms to follow in mode `unread`, by owner. */
    private readonly unread = new Map<object, ReadonlySet<RoomId>>();
    /** The last pushed head of each room in mode `unread`. A resume repeats these pushes. */
    readonly unreadHeads = new Map<RoomId, Seq>();
    private isPaused = false;
    /** Rooms whose history was refused, and which therefore show only new messages. */
    private readonly withheld = new Set<RoomId>();
    /** Rooms whose messages have come from the cache, and not yet from the server. */
    private readonly cached = new Set<RoomId>();
    private readonly healing = new Set<RoomId>();
    private readonly loading = new Map<string, Promise<void>>();
    /** The window being loaded, by room. */
    private readonly pendingWindows = new Map<RoomId, Promise<void>>();
    /** Rooms in order of last use. */
    private recent: RoomId[] = [];
    /** While this is set, entering a room does not read its counts of replies; `Threads` does when it starts. */
    countsLater = false;
    /** Overlays pending changes on a timeline. */
    preview = (_room: RoomId, line: Timeline): Timeline => line;

    constructor(
        private readonly state: State,
        private readonly api: Api,
        private readonly connection: () => Connection | null,
        private readonly timers: Timers,
        private readonly hooks: TimelineHooks,
    ) {}

    get(room: RoomId): Timeline {
        return this.state.timelines.of(room).get();
    }

    isOpen(room: RoomId): boolean {
        return this.views.has(room);
    }

    /** Whether the room is open and its events are wanted. */
    isLive(room: RoomId): boolean {
        return !this.isPaused && this.isOpen(room);
    }

    live(): RoomId[] {
        return this.isPaused ? [] : [...this.views.keys()];
    }

    /** Shows what is in memory at once, then loads what was missed. Returns a function that closes the room. */
    open(room: RoomId): () => void {
        this.views.set(room, (this.views.get(room) ?? 0) + 1);
        const isFirst = !this.recent.includes(room);
        this.recent = [...this.recent.filter((other) => other !== room), room];
        if (isFirst || !this.get(room).loaded) this.begin(room).catch(() => {});
        void this.enter(room);
        this.hooks.moved();
        let isOpen = true;
        return () => {
            if (!isOpen) return;
            isOpen = false;
            this.close(room);
        };
    }

    /** Shows a room's cached messages or newest page, without waiting for the socket. `enter` reports failures. */
    private async begin(room: RoomId): Promise<void> {
        await Promise.all([this.hooks.restore(room), this.api.token()]);
        const { loaded, messages } = this.get(room);
        // A claim changes the author of imported messages without an event in their room.
        const isCurrent = loaded && !(this.cached.delete(room) && messages.some((message) => message.imported));
        if (this.isLive(room) && !isCurrent && !this.pendingWindows.has(room)) await this.show(room, {});
    }

    /** The last handled seq of each room that is followed live, for resuming. */
    cursors(): Record<RoomId, Seq> {
        const open = [...this.entered].map((room) => [room, this.get(room)] as const);
        return Object.fromEntries(open.filter(([, line]) => line.loaded).map(([room, line]) => [room, line.applied]));
    }

    private close(room: RoomId): void {
        const views = (this.views.get(room) ?? 1) - 1;
        if (views > 0) {
            this.views.set(room, views);
            return;
        }
        this.views.delete(room);
        this.leave([room]);
        this.hooks.moved();
        this.forgetOld();
    }

    /** Stops following the open rooms, or catches up with them. */
    pause(isPaused: boolean): void {
        if (isPaused === this.isPaused) return;
        const live = this.live();
        this.isPaused = isPaused;
        this.leave(live);
        for (const room of this.live()) {
            if (!this.get(room).loaded) this.begin(room).catch(() => {});
            void this.enter(room);
        }
        this.hooks.moved();
    }

    /** Subscribes to these rooms in mode `unread` while they are not live. Replaces the `owner`'s earlier rooms. */
    followUnread(owner: object, rooms: ReadonlySet<RoomId>): void {
        const before = this.unread.get(owner) ?? new Set();
        this.unread.set(owner, rooms);
        this.leave([...before, ...rooms].filter((room) => before.has(room) !== rooms.has(room) && !this.isLive(room)));
    }

    /** Reconciles the session's subscriptions after connecting: adds missing ones and ends surplus ones. */
    connected(has: Readonly<Record<RoomId, { gap?: boolean }>>): void {
        for (const room of this.left) if (!has[room]) this.left.delete(room);
        for (const room of this.entered) if (!has[room] || has[room].gap) this.entered.delete(room);
        this.enterMissing();
        for (const rooms of this.unread.values()) for (const room of rooms) if (!has[room]) this.left.add(room);
        this.leaveClosed();
    }

    /** Resubscribes to open rooms whose permissions may have changed. */
    renew(isRenewed: (room: RoomId) => boolean): void {
        for (const room of this.entered) if (isRenewed(room)) this.entered.delete(room);
        // Deferred, so that a room is not subscribed twice during connection setup.
        queueMicrotask(() => this.enterMissing());
    }

    private enterMissing(): void {
        for (const room of this.live()) if (!this.entered.has(room)) void this.enter(room);
    }

    private leave(rooms: readonly RoomId[]): void {
        for (const room of rooms) {
            this.entered.delete(room);
            this.left.add(room);
        }
        this.leaveClosed();
    }

    /** Ends the subscriptions of rooms that are no longer followed live, or switches them to the mode `unread`. */
    leaveClosed(): void {
        const connection = this.connection();
        for (const room of this.left) {
            if (!connection?.isReady || this.leaving >= CONCURRENCY) return;
            this.left.delete(room);
            this.leaving++;
            // Decided at each attempt, since the room may have been opened again.
            const send = async () => {
                if (this.isLive(room)) return;
                const isWanted = [...this.unread.values()].some((rooms) => rooms.has(room));
                this.unreadHeads.delete(room);
                if (!isWanted) return connection.request("unsubscribe", { room });
                return this.unreadHeads.set(
                    room,
                    (await connection.request("subscribe", { room, mode: "unread" })).head,
                );
            };
            void withRetries(send, this.timers)
                .catch(({ code }) => code === "disconnected" && this.left.add(room))
                .then(() => {
                    this.leaving--;
                    this.leaveClosed();
                });
        }
    }

    private forgetOld(): void {
        for (const room of [...this.recent]) {
            if (this.recent.length <= TIMELINES_MAX) return;
            if (this.isOpen(room) || this.get(room).outgoing.length) continue;
            this.recent = this.recent.filter((other) => other !== room);
            this.state.timelines.delete(room);
        }
    }

    /** Subscribes to an open room, also after a reconnect, and brings it up to date. */
    async enter(room: RoomId): Promise<void> {
        const connection = this.connection();
        if (!connection?.isReady || this.isPaused) return;
        this.entered.add(room);
        try {
            const line = this.get(room);
            const after = line.loaded ? { after: line.applied } : {};
            const follow = () => connection.request("subscribe", { room, mode: "live", ...after });
            const followed = withRetries(follow, this.timers);
            // No need to wait for the answer: the page and later events are merged by seq.
            const newest = () => this.loadNewest(room);
            const shown = line.loaded ? undefined : (this.pendingWindows.get(room)?.catch(newest) ?? newest());
            shown?.catch(() => {});
            const { permissions, members, online, head, read, mentions, gap } = await followed;
            this.state.access.set(room, { permissions: BigInt(permissions), members, online });
            this.state.changeRoom(room, (known) => {
                const entry = head < line.applied ? { ...known, head, read } : known;
                const counted = withHead(entry, head, entry.read < head && entry.head <= head ? mentions : undefined);
                return { ...counted, read: Math.max(entry.read, read) };
            });
            await shown;
            this.state.failures.set(room, null);
            const known = this.get(room);
            const isRegained = can(BigInt(permissions), "history") && this.withheld.delete(room);
            if (isRegained || (line.loaded && (gap || known.stale || head < line.applied))) await this.reload(room);
            else if (!line.loaded && head > known.applied) this.gap(room, head);
            else if (!this.countsLater && line.messages.some(({ thread }) => thread)) await this.countReplies(room);
        } catch (error) {
            if (asRefusal(error).retryable) this.entered.delete(room);
            this.failed(room, error);
        }
    }

    /** Brings a room that is not on screen up to `head`. */
    catchUp(room: RoomId, head: Seq): Promise<void> {
        this.gap(room, head);
        return this.fillGap(room);
    }

    /** The server was restored from a backup: forgets all messages except unsent ones. */
    reset(): void {
        this.pendingWindows.clear();
        this.loading.clear();
        for (const room of this.state.timelines.keys()) this.apply(room, { type: "reset", isRestored: true });
    }

    private failed(room: RoomId, error: unknown): void {
        const refusal = asRefusal(error);
        // The next connection tries again.
        const isLost = refusal.code === "disconnected" || refusal.code === "offline";
        if (!isLost && this.isOpen(room)) this.state.failures.set(room, refusal);
    }

    // ── Windows ──────────────────────────────────────────────────────────────────────────────────

    /** Shows the end of the room. */
    async loadNewest(room: RoomId): Promise<void> {
        const line = this.get(room);
        if (line.loaded && !line.stale && !line.moreAfter) return;
        await this.once(room, "newest", () => this.show(room, {}));
    }

    /** Shows the messages around a given one. */
    async loadAround(room: RoomId, seq: Seq): Promise<void> {
        if (this.get(room).messages.some((message) => message.seq === seq)) return;
        await this.once(room, `around ${seq}`, () => this.show(room, { around: seq }));
    }

    /** Shows the messages from a given day on. Returns the first of them, or null if there are none. */
    async loadDate(room: RoomId, date: Date): Promise<Seq | null> {
        const seq = await seqOfDate(date.getTime(), (where) => this.history(room, where));
        if (seq !== null) await this.loadAround(room, seq);
        return seq;
    }

    /** Shows the first message that the person has not read. Returns its seq, or null if all is read. */
    async loadUnread(room: RoomId): Promise<Seq | null> {
        const read = this.state.rooms.get().get(room)?.read ?? 0;
        const { messages } = await this.history(room, { after: read, limit: 1 });
        const seq = messages[0]?.seq ?? null;
        if (seq !== null) await this.loadAround(room, seq);
        return seq;
    }

    /** Replies are not events of the parent room, so their counts are read again after being away. */
    async countReplies(room: RoomId): Promise<void> {
        const { messages } = await this.history(room, {});
        for (const { seq, thread } of messages) if (thread) this.apply(room, { type: "thread", seq, thread });
    }

    async loadOlder(room: RoomId): Promise<void> {
        const line = this.get(room);
        const first = line.messages[0]?.seq;
        if (!line.moreBefore || first === undefined) return;
        await this.once(room, "older", async () => {
            const page = await this.history(room, { before: first });
            if (this.get(room).messages[0]?.seq === first) this.apply(room, { type: "older", page });
        });
    }

    async loadNewer(room: RoomId): Promise<void> {
        const line = this.get(room);
        const last = line.messages.at(-1)?.seq;
        if (!line.moreAfter || last === undefined) return;
        await this.once(room, "newer", async () => {
            const page = await this.history(room, { after: last });
            if (this.get(room).messages.at(-1)?.seq === last) this.apply(room, { type: "newer", page });
        });
    }

    /** Records whether the reader is at the end of the room, which decides where a long window is trimmed. */
    setFollowing(room: RoomId, on: boolean): void {
        this.apply(room, { type: "following", on });
    }

    private async show(room: RoomId, where: Where, anew = false): Promise<void> {
        const pending = this.history(room, where).then((page) => {
            if (this.pendingWindows.get(room) === pending) this.apply(room, { type: "window", page, anew });
        });
        this.pendingWindows.set(room, pending);
        await pending.finally(() => {
            if (this.pendingWindows.get(room) === pending) this.pendingWindows.delete(room);
        });
    }

    /** Without the `history` permission, a room is empty and begins at its head. */
    private history(room: RoomId, where: Where): Promise<History> {
        return this.readPage(room, where).catch((error) => {
            if (asRefusal(error).code !== "forbidden") throw error;
            this.withheld.add(room);
            const head = this.state.rooms.get().get(room)?.head ?? 0;
            return { head, messages: [], users: [], more_before: false, more_after: false };
        });
    }

    private async readPage(room: RoomId, where: Where): Promise<History> {
        const fields = { limit: PAGE, ...where };
        const connection = this.connection();
        if (connection?.isReady) {
            return withRetries(() => connection.request("history", { room, ...fields }), this.timers);
        }
        const query = Object.entries(fields).map(([name, value]) => `${name}=${value}`);
        return this.api.call<History>("GET", `/v1/rooms/${room}/messages?${query.join("&")}`);
    }

    /** Runs one task of each kind per room at a time; a second caller waits for the first. */
    private once(room: RoomId, kind: string, load: () => Promise<void>): Promise<void> {
        const key = `${room} ${kind}`;
        const running = this.loading.get(key);
        if (running) return running;
        const done = load().finally(() => this.loading.delete(key));
        this.loading.set(key, done);
        return done;
    }

    // ── Events ───────────────────────────────────────────────────────────────────────────────────

    event(event: RoomEvent): void {
        this.apply(event.room, { type: "event", event });
    }

    gap(room: RoomId, to: Seq): void {
        this.apply(room, { type: "gap", to });
    }

    /** Drops old messages that a reader at the end of the room no longer sees. */
    trim(room: RoomId): void {
        this.apply(room, { type: "trim" });
    }

    apply(room: RoomId, action: TimelineAction): void {
        const shown = this.get(room);
        const known = shown.confirmed ?? shown;
        // A view may ask for a room before the server has identified the user.
        const before = known.me === null ? { ...known, me: this.state.me.get()?.id ?? null } : known;
        const after = reduceTimeline(before, action);
        if (action.type === "window") this.cached.delete(room);
        if (after === before) return;
        if (action.type === "kept") this.cached.add(room);
        this.state.timelines.set(room, this.preview(room, after));
        this.hooks.changed(room, action);
        // A room that is not on screen is brought up to date when it is opened.
        if ((after.missing || after.stale) && this.isLive(room)) void this.fillGap(room);
    }

    /** Fills a gap from the room's log, a page at a time. */
    private async fillGap(room: RoomId): Promise<void> {
        if (this.healing.has(room)) return;
        this.healing.add(room);
        try {
            const { missing, stale } = this.get(room);
            if (stale || !missing || missing.to - missing.from >= GAP_EVENTS_MAX) return await this.reload(room);
            while (this.get(room).missing) {
                const after = this.get(room).applied;
                const path = `/v1/rooms/${room}/events?after=${after}&limit=${LOG_PAGE}`;
                const { items } = await this.api.call<Page<RoomEvent>>("GET", path);
                for (const event of items) this.apply(room, { type: "event", event });
                if (this.get(room).applied === after) return await this.reload(room);
            }
        } catch {
            await this.reload(room).catch((error) => this.failed(room, error));
        } finally {
            this.healing.delete(room);
        }
    }

    /** Replaces the shown messages with a fresh page. They stay on screen until it arrives. */
    private async reload(room: RoomId): Promise<void> {
        const { messages, moreAfter } = this.get(room);
        const middle = messages[Math.floor(messages.length / 2)]?.seq;
        await this.show(room, moreAfter && middle ? { around: middle } : {}, true);
    }
}
