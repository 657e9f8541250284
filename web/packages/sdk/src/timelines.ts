/**
 * The rooms on screen, and the subscriptions that keep their timelines up to date.
 *
 * Invariant: a room that is open is subscribed `live` unless the client is paused; of the others, only those given to
 * `followUnread` are subscribed.
 *
 * Failure: a subscription that was lost with its connection is made again on the next one.
 */

import { withRetries } from "./backoff.ts";
import { asRefusal } from "./refusal.ts";
import { can } from "./rights.ts";
import { withHead } from "./rooms.ts";
import { TimelinePages } from "./timeline-pages.ts";
import type { RoomId, Seq } from "./types.ts";

/** Timelines kept for a quick return. */
const TIMELINES_MAX = 30;
/** Limits concurrent subscription changes, so that a thousand of them do not block other requests. */
const CONCURRENCY = 3;

export class Timelines extends TimelinePages {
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
    /** Rooms in order of last use. */
    private recent: RoomId[] = [];
    /** While this is set, entering a room does not read its counts of replies; `Threads` does when it starts. */
    countsLater = false;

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
}
