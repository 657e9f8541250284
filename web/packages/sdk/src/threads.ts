/**
 * Keeps reply counts up to date. Replies are events of the thread's own room, so the client subscribes to the threads
 * of the messages on screen, and reloads a root message when its thread changes.
 */

import type { Api } from "./api.ts";
import type { Timelines } from "./timelines.ts";
import type { Timer, Timers } from "./timers.ts";
import type { Message, RoomEvent, RoomId, Seq } from "./types.ts";

/** How many of the newest threads are followed. */
const FOLLOWED_MAX = 200;
/** A busy thread's root message is read at most once in this time. */
const RELOAD_INTERVAL_MS = 1_000;
/** With more messages than this in one room, as after a reconnect, a page is read instead. */
const SINGLE_MAX = 4;

export class Threads {
    /** The root message of each followed thread, by the thread's room. */
    private readonly followed = new Map<RoomId, { room: RoomId; seq: Seq }>();
    /** Messages whose reply counts need reloading, by room. */
    private readonly due = new Map<RoomId, Set<Seq>>();
    private timer: Timer | null = null;
    private isUpdateQueued = false;

    constructor(
        private readonly api: Api,
        private readonly timers: Timers,
        private readonly timelines: Timelines,
        /** No thread is followed until this resolves. */
        private readonly after?: Promise<unknown>,
    ) {}

    /** Follows the threads of the rooms that are followed live, and no others. */
    follow(): void {
        if (this.isUpdateQueued) return;
        this.isUpdateQueued = true;
        Promise.resolve(this.after)
            .then(() => this.isUpdateQueued && this.update())
            .catch(() => {});
    }

    private update(): void {
        this.isUpdateQueued = false;
        const roots = this.timelines
            .live()
            .flatMap((room) => this.timelines.get(room).messages.filter(({ thread }) => thread));
        if (!roots.length && !this.followed.size) return;
        const before = new Set(this.followed.keys());
        this.followed.clear();
        for (const { room, seq, thread } of roots.slice(-FOLLOWED_MAX)) {
            if (!thread) continue;
            this.followed.set(thread.room, { room, seq });
            // The first reply to a new thread may arrive before the subscription.
            if (!thread.replies && !before.has(thread.room)) this.readSoon(room, seq);
        }
        this.timelines.followUnread(this, new Set(this.followed.keys()));
        // Following has begun well after the messages were read, so their counts may have changed.
        if (!this.timelines.countsLater) return;
        this.timelines.countsLater = false;
        for (const room of new Set([...this.followed.values()].map(({ room }) => room))) {
            this.timelines.countReplies(room).catch(() => {});
        }
    }

    /** A message was sent or deleted in a room, which may be a thread. */
    news(thread: RoomId): void {
        const parent = this.followed.get(thread);
        if (parent) this.readSoon(parent.room, parent.seq);
    }

    /** A thread named after its root message loses the name when that text changes. */
    receive({ room, type, data }: RoomEvent): void {
        if (type !== "message.edited" && type !== "message.deleted") return;
        const hasThread = this.timelines.get(room).messages.some(({ seq, thread }) => seq === data.target && thread);
        if (hasThread) this.readSoon(room, data.target);
    }

    private readSoon(room: RoomId, seq: Seq): void {
        this.due.set(room, (this.due.get(room) ?? new Set<Seq>()).add(seq));
        this.timer ??= this.timers.set(() => this.count(), RELOAD_INTERVAL_MS);
    }

    private count(): void {
        this.timer = null;
        for (const [room, seqs] of this.due) {
            const single = () => Promise.all([...seqs].map((seq) => this.countOf(room, seq)));
            const counted = seqs.size > SINGLE_MAX ? this.timelines.countReplies(room) : single();
            counted.catch(() => {
                // The next reply triggers another count.
            });
        }
        this.due.clear();
    }

    private async countOf(room: RoomId, seq: Seq): Promise<void> {
        const { thread, moved, moved_to } = await this.api.call<Message>("GET", `/v1/rooms/${room}/messages/${seq}`);
        if (!thread) return;
        const before = this.timelines.get(room).messages.find((message) => message.seq === seq)?.thread;
        this.timelines.apply(room, { type: "thread", seq, thread });
        // Replies moved with their root make nothing unread, so they cause no push.
        if ((moved || moved_to) && before && before.replies !== thread.replies) this.readSoon(room, seq);
    }

    close(): void {
        this.isUpdateQueued = false;
        this.timers.clear(this.timer);
        this.timer = null;
        this.followed.clear();
        this.due.clear();
        this.timelines.followUnread(this, new Set());
    }
}
