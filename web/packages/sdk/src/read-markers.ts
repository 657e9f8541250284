/**
 * Read markers. They apply locally at once, and are sent once a second per room until acknowledged. Markers only move
 * forward, so resending is safe.
 */

import type { Connection } from "./connection.ts";
import { asRefusal } from "./refusal.ts";
import { withRead } from "./rooms.ts";
import type { State } from "./state.ts";
import type { Timer, Timers } from "./timers.ts";
import type { RoomId, Seq } from "./types.ts";

const SEND_INTERVAL_MS = 1_000;
/** The server clamps this to the room's head. */
const END = Number.MAX_SAFE_INTEGER;

export class ReadMarkers {
    /** Markers that the server has not acknowledged. */
    readonly unconfirmed = new Map<RoomId, Seq>();
    private readonly inFlight = new Set<RoomId>();
    /** Closed rooms marked as read, whose known head may be old. Only the first attempt skips what came after it. */
    private readonly toEnd = new Set<RoomId>();
    private timer: Timer | null = null;

    constructor(
        private readonly state: State,
        private readonly connection: () => Connection | null,
        private readonly timers: Timers,
        private readonly isOpen: (room: RoomId) => boolean,
    ) {}

    read(room: RoomId, seq: Seq): void {
        const entry = this.state.rooms.get().get(room);
        if (seq <= (entry?.read ?? 0)) return;
        if (seq === entry?.head && !this.isOpen(room) && this.connection()?.isReady) this.toEnd.add(room);
        this.add(room, seq);
    }

    /** Queues a marker for the server, regardless of the local one. */
    add(room: RoomId, seq: Seq): void {
        if (seq <= (this.unconfirmed.get(room) ?? 0)) return;
        this.state.changeRoom(room, (entry) => withRead(entry, seq));
        this.unconfirmed.set(room, seq);
        if (this.timer === null) this.flush();
    }

    flush(): void {
        const connection = this.connection();
        this.timers.clear(this.timer);
        this.timer = null;
        if (!connection?.isReady || !this.unconfirmed.size) return void this.toEnd.clear();
        for (const [room, seq] of this.unconfirmed) {
            if (this.inFlight.has(room)) continue;
            this.inFlight.add(room);
            void this.send(connection, room, seq).finally(() => this.inFlight.delete(room));
        }
        this.timer = this.timers.set(() => this.flush(), SEND_INTERVAL_MS);
    }

    private async send(connection: Connection, room: RoomId, seq: Seq): Promise<void> {
        try {
            await connection.request("read", { room, seq: this.toEnd.delete(room) ? END : seq });
            // A new session may have restored the server's older marker meanwhile.
            this.state.changeRoom(room, (entry) => withRead(entry, Math.min(seq, entry.head)));
        } catch (error) {
            if (asRefusal(error).retryable) return;
        }
        if (this.unconfirmed.get(room) === seq) this.unconfirmed.delete(room);
    }

    close(): void {
        this.timers.clear(this.timer);
        this.timer = null;
    }
}
