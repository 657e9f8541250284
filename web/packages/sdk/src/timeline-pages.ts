/**
 * The messages of each timeline: loaded page by page, changed by events, and repaired from the log.
 *
 * Invariant: if several windows are requested, the last request wins.
 *
 * Failure: a gap in a room is filled from its log; if that is not possible, a fresh page is loaded.
 */

import type { Api } from "./api.ts";
import { withRetries } from "./backoff.ts";
import type { Connection } from "./connection.ts";
import { seqOfDate } from "./date-search.ts";
import { asRefusal } from "./refusal.ts";
import type { State } from "./state.ts";
import { reduceTimeline, type Timeline, type TimelineAction } from "./timeline.ts";
import type { Timers } from "./timers.ts";
import type { History, Page, RoomEvent, RoomId, Seq } from "./types.ts";

const PAGE = 50;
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

export abstract class TimelinePages {
    /** Rooms whose history was refused, and which therefore show only new messages. */
    protected readonly withheld = new Set<RoomId>();
    /** Rooms whose messages have come from the cache, and not yet from the server. */
    protected readonly cached = new Set<RoomId>();
    private readonly healing = new Set<RoomId>();
    private readonly loading = new Map<string, Promise<void>>();
    /** The window being loaded, by room. */
    protected readonly pendingWindows = new Map<RoomId, Promise<void>>();
    /** Overlays pending changes on a timeline. */
    preview = (_room: RoomId, line: Timeline): Timeline => line;

    constructor(
        protected readonly state: State,
        protected readonly api: Api,
        protected readonly connection: () => Connection | null,
        protected readonly timers: Timers,
        protected readonly hooks: TimelineHooks,
    ) {}

    get(room: RoomId): Timeline {
        return this.state.timelines.of(room).get();
    }

    abstract isOpen(room: RoomId): boolean;

    abstract isLive(room: RoomId): boolean;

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

    protected failed(room: RoomId, error: unknown): void {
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

    protected async show(room: RoomId, where: Where, anew = false): Promise<void> {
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
    protected async reload(room: RoomId): Promise<void> {
        const { messages, moreAfter } = this.get(room);
        const middle = messages[Math.floor(messages.length / 2)]?.seq;
        await this.show(room, moreAfter && middle ? { around: middle } : {}, true);
    }
}
