/** Changes favourites and marks as unread on the server, and follows them there. `lib/room-marks.ts` holds them. */

import {
    isUnread,
    listRoomPreferences,
    type RoomEntry,
    type RoomId,
    type RoomPreference,
    type Seq,
    setFavourite,
    setUnreadFrom,
} from "@hubbub/sdk";
import { client } from "@/lib/client.ts";
import { changes, onChange } from "@/lib/on-change.ts";
import { MARKS_COPY, type RoomMarks, roomMarks } from "@/lib/room-marks.ts";
import { save } from "@/lib/storage.ts";
import { attempt } from "@/ui/attempt.ts";

/** Counts reads and changes, so that stale responses are dropped. */
let version = 0;
/** Changes are sent one after another, so that a mark and its removal cannot overtake each other. */
let sending: Promise<unknown> = Promise.resolve();

function show(marks: RoomMarks): void {
    roomMarks.set(marks);
    save(MARKS_COPY, marks);
}

async function read(): Promise<void> {
    const requestVersion = ++version;
    await sending;
    if (requestVersion !== version) return;
    const all =
        client.state.preferences.get()?.room_preferences ?? (await listRoomPreferences(client.api).catch(() => null));
    if (all && requestVersion === version) show(Object.fromEntries(all.map((mark) => [mark.room, mark])));
}

/** Shows a change at once, and returns to the server's state if it is refused. */
function change(room: RoomId, part: Partial<RoomPreference>, send: () => Promise<unknown>): void {
    const marks = roomMarks.get();
    version++;
    show({ ...marks, [room]: { room, favourite: false, unread_from: null, ...marks[room], ...part } });
    const request = sending.then(send);
    sending = request.catch(() => {});
    attempt(request);
    request.catch(read);
}

export const markFavourite = (room: RoomId, favourite: boolean): void =>
    change(room, { favourite }, () => setFavourite(client.api, room, favourite));

/** The room stays marked until it is next opened or marked as read. */
export const markUnread = (room: RoomId, seq: Seq): void =>
    change(room, { unread_from: seq }, () => setUnreadFrom(client.api, room, seq));

export function unmarkUnread(room: RoomId): void {
    if (roomMarks.get()[room]?.unread_from)
        change(room, { unread_from: null }, () => setUnreadFrom(client.api, room, null));
}

export function markRead(room: RoomEntry): void {
    if (isUnread(room)) client.read(room.id, room.head);
    unmarkUnread(room.id);
}

/** Returns a function that stops following. */
export const followMarks = (): (() => void) => onChange(changes("room_preferences"), read);
