/**
 * Outgoing messages. Each room's messages are sent one at a time, in the order they were written. A retry reuses the
 * message's key, so it appears in the room only once.
 *
 * Failure: temporary errors (a moving room, slow mode, a timeout) are retried after the delay that the server gives,
 * or with random backoff. After any other error the message is marked `refused`, and the next one is sent.
 */

import { backoffMs } from "./backoff.ts";
import type { Clock } from "./clock.ts";
import type { Connection } from "./connection.ts";
import { newKey } from "./key.ts";
import { asRefusal, Refusal } from "./refusal.ts";
import { can } from "./rights.ts";
import { withRead } from "./rooms.ts";
import type { State } from "./state.ts";
import type { Outgoing, TimelineAction } from "./timeline.ts";
import type { Timer, Timers } from "./timers.ts";
import type { Attachment, RoomId, Seq } from "./types.ts";

/** A message that was in flight for this many disconnects is probably causing them, through a filter for instance. */
const LOSSES_MAX = 5;

export interface OutboxOptions {
    state: State;
    clock: Clock;
    timers: Timers;
    now: () => number;
    connection: () => Connection | null;
    apply: (room: RoomId, action: TimelineAction) => void;
    /** A row was added, changed or removed. */
    changed: (room: RoomId, key: string, row: Outgoing | undefined) => void;
    random?: () => number;
}

export class Outbox {
    /** Rooms whose messages are being sent, each with its current retry delay. */
    private readonly running = new Map<RoomId, { timer: Timer | null; wake: () => void }>();

    /** How often the connection was lost while a message was in flight. */
    private readonly losses = new Map<string, number>();

    constructor(private readonly options: OutboxOptions) {}

    /** Shows a message at once, sends it and returns its key. The row is later confirmed or shows a refusal. */
    send(
        room: RoomId,
        text: string,
        replyTo: Seq | null = null,
        alsoToRoom?: boolean,
        files?: readonly Attachment[],
    ): string {
        const { clock, state } = this.options;
        const key = newKey(clock.now());
        this.apply(room, key, {
            type: "sending",
            key,
            text,
            replyTo,
            alsoToRoom,
            files,
            at: new Date(clock.now()).toISOString(),
        });
        state.notifications.flush();
        void this.run(room);
        return key;
    }

    /** Sends a refused message again, or a waiting one immediately. */
    retry(room: RoomId, key: string): void {
        const row = this.row(room, key);
        if (!row) return;
        this.losses.delete(key);
        this.apply(room, key, { type: "sending", key, text: row.text, at: row.at });
        this.running.get(room)?.wake();
        void this.run(room);
    }

    discard(room: RoomId, key: string): void {
        this.apply(room, key, { type: "discarded", key });
        this.running.get(room)?.wake();
    }

    /** Restores the messages that were unsent when the client last stopped. */
    restore(room: RoomId, rows: readonly Outgoing[]): void {
        this.options.apply(room, { type: "unsent", rows });
        void this.run(room);
    }

    /** Sends unanswered messages again after a reconnect. */
    resume(): void {
        for (const room of [...this.options.state.timelines.keys()]) void this.run(room);
    }

    close(): void {
        for (const { timer } of this.running.values()) this.options.timers.clear(timer);
        this.running.clear();
    }

    private row(room: RoomId, key: string): Outgoing | undefined {
        return this.rows(room).find((row) => row.key === key);
    }

    private rows(room: RoomId): readonly Outgoing[] {
        return this.options.state.timelines.of(room).get().outgoing;
    }

    private apply(room: RoomId, key: string, action: TimelineAction): void {
        this.options.apply(room, action);
        this.options.changed(room, key, this.row(room, key));
    }

    private async run(room: RoomId): Promise<void> {
        if (this.running.has(room)) return;
        const place = { timer: null as Timer | null, wake: () => {} };
        this.running.set(room, place);
        for (let attempt = 0; ; ) {
            const row = this.rows(room).find(({ state }) => state === "sending" || state === "waiting");
            if (!row) break;
            if (!this.options.connection()?.isReady) {
                for (const { key, state } of this.rows(room)) {
                    if (state === "sending") this.apply(room, key, { type: "waiting", key });
                }
                break;
            }
            const passing = await this.deliver(room, row);
            attempt = passing ? attempt + 1 : 0;
            if (!passing) {
                this.losses.delete(row.key);
                continue;
            }
            if (passing.code === "disconnected") {
                const { key } = row;
                const losses = (this.losses.get(key) ?? 0) + 1;
                this.losses.set(key, losses);
                const isHarmful = losses >= LOSSES_MAX;
                this.apply(
                    room,
                    key,
                    isHarmful ? { type: "refused", key, refusal: passing } : { type: "waiting", key },
                );
                continue;
            }
            const ms = passing.retryAfterMs ?? backoffMs(attempt, this.options.random ?? Math.random);
            const retryAt = this.options.now() + ms;
            this.apply(room, row.key, { type: "waiting", key: row.key, refusal: passing, retryAt });
            await new Promise<void>((resolve) => {
                place.wake = resolve;
                place.timer = this.options.timers.set(resolve, ms);
            });
            this.options.timers.clear(place.timer);
        }
        this.running.delete(room);
    }

    /** Sends one message. Returns the refusal if it is temporary. */
    private async deliver(room: RoomId, row: Outgoing): Promise<Refusal | null> {
        const { key, text } = row;
        const reply = row.replyTo ? { reply_to: row.replyTo } : {};
        const flags = {
            ...(row.retry && { retry: true }),
            ...(row.alsoToRoom && { also_to_room: true }),
            ...(row.files && { files: row.files.map(({ id }) => id) }),
        };
        try {
            const connection = this.options.connection();
            if (!connection) return Refusal.disconnected();
            const { seq } = await connection.request("send", { room, key, text, ...reply, ...flags });
            this.apply(room, key, { type: "sent", key, seq });
            this.options.state.changeRoom(room, (entry) => (entry.read >= seq - 1 ? withRead(entry, seq) : entry));
            this.slowDown(room);
            return null;
        } catch (error) {
            const refusal = asRefusal(error);
            if (refusal.code === "slow_mode") this.slowDown(room, refusal.retryAfterMs);
            if (refusal.retryable) return refusal;
            this.apply(room, key, { type: "refused", key, refusal });
            return null;
        }
    }

    /** Records when slow mode allows this person's next message. */
    private slowDown(room: RoomId, ms?: number): void {
        const { state, now } = this.options;
        const isFree = can(state.access.get(room)?.permissions, "bypassSlowMode");
        const wait = ms ?? (isFree ? 0 : (state.rooms.get().get(room)?.slowModeS ?? 0) * 1000);
        if (wait) state.slowUntil.set(room, now() + wait);
    }
}
