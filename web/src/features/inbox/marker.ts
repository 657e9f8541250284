/**
 * Moves read markers for the stream, never past a message that arrived after the reader's command.
 *
 * The known head of a room that has not loaded may be old, so its end is looked up first. If that fails, the room stays
 * unread and returns to the stream.
 */

import { type RoomId, readHistory, type Seq } from "@hubbub/sdk";
import { client } from "@/lib/client.ts";
import { createStore } from "@/lib/store.ts";
import { markUnread, unmarkUnread } from "@/parts/room/sync-marks.ts";
import { attempt } from "@/ui/attempt.ts";
import { headAt } from "./shown-messages.ts";
import type { Marker } from "./stream.ts";

/** If more messages than this follow the command before the look-up, only the known head is marked. */
const LOOK_BACK = 10;

interface Command {
    /** By the estimate of the server's clock, which lags and so errs towards leaving a message unread. */
    readonly time: number;
    readonly knownHead: Seq;
}

/** The rooms whose end is being looked up. They already count as read. */
export const beingMarked = createStore<ReadonlyMap<RoomId, Command>>(new Map());

/** One look-up at a time, since "Mark all as read" may name hundreds of rooms. */
let lookUps = Promise.resolve();

function forget(room: RoomId): void {
    beingMarked.set(new Map([...beingMarked.get()].filter(([other]) => other !== room)));
}

function readUpTo(room: RoomId, seq: Seq): void {
    client.readExactly(room, seq);
    unmarkUnread(room);
}

async function lookUp(room: RoomId, command: Command): Promise<void> {
    const isWanted = () => beingMarked.get().get(room) === command;
    if (!isWanted()) return;
    try {
        const page = await readHistory(client.api, room, { limit: LOOK_BACK });
        if (isWanted()) readUpTo(room, Math.max(command.knownHead, headAt(page, command.time)));
    } finally {
        if (isWanted()) forget(room);
    }
}

export const marker: Marker = {
    read({ room }, seen) {
        if (seen !== undefined) return readUpTo(room, seen);
        const command = { time: client.serverNow(), knownHead: client.state.rooms.get().get(room)?.head ?? 0 };
        beingMarked.set(new Map(beingMarked.get()).set(room, command));
        const done = lookUps.then(() => lookUp(room, command));
        lookUps = done.catch(() => {});
        attempt(done);
    },
    /** A read marker cannot move back, so the room is marked as unread from the same message. */
    unread({ room, after }) {
        if (beingMarked.get().has(room)) forget(room);
        else markUnread(room, after + 1);
    },
};
