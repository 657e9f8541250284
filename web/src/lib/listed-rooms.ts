import { isUnread, type RoomEntry, type RoomId } from "@hubbub/sdk";
import { useSyncExternalStore } from "react";
import { client } from "./client.ts";

type Rooms = ReadonlyMap<RoomId, RoomEntry>;

let listed: Rooms = new Map();
let source: Rooms | null = null;
/** The current URL; empty while the page is hidden. */
let view = "";
const inThreads = new Map<RoomId, number>();

const isOpen = (id: RoomId) => view.split("/").includes(id);

/** The room as a list shows it: the open one is being read, and a message request never counts as unread. */
const shownOf = (room: RoomEntry): RoomEntry =>
    (isOpen(room.id) || room.request) && (isUnread(room) || room.mentions)
        ? { ...room, read: room.head, mentions: 0 }
        : room;

/** Whether a list would render both alike. Conversations sort by activity, so every message changes them. */
function looksSame(one: RoomEntry, other: RoomEntry): boolean {
    if (one === other) return true;
    if (isUnread(one) !== isUnread(other) || (one.community === null && one.head !== other.head)) return false;
    return Object.entries(one).every(
        ([name, value]) => name === "head" || name === "read" || Object.is(value, other[name as keyof RoomEntry]),
    );
}

function read(): Rooms {
    const rooms = client.state.rooms.get();
    const now = document.hidden ? "" : location.pathname;
    if (rooms === source && view === now) return listed;
    source = rooms;
    view = now;
    const next = new Map<RoomId, RoomEntry>();
    let isChanged = rooms.size !== listed.size;
    inThreads.clear();
    for (const [id, entry] of rooms) {
        const room = shownOf(entry);
        if (room.parent && isUnread(room)) {
            for (const key of [id, room.parent.room]) inThreads.set(key, (inThreads.get(key) ?? 0) + room.mentions);
        }
        const before = listed.get(id);
        const isSame = before !== undefined && looksSame(before, room);
        next.set(id, isSame ? before : room);
        isChanged ||= !isSame;
    }
    if (isChanged) listed = next;
    return listed;
}

/** Unread mentions in a thread, or in all threads of a room. One that is open is being read. */
export const useThreadMentions = (id: RoomId): number =>
    useSyncExternalStore(client.state.rooms.subscribe, () => {
        read();
        return inThreads.get(id) ?? 0;
    });

/**
 * All rooms, for lists and badges. Unlike `useRooms`, which renders for every message, this renders only when a room's
 * unread state or settings change.
 */
export const useListedRooms = (): Rooms => useSyncExternalStore(client.state.rooms.subscribe, read);
