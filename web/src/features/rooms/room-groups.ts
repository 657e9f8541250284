/** Groups and sorts the room list. Pure. */

import type { RoomEntry } from "@hubbub/sdk";
import type { Chosen } from "./chosen-community.ts";

export interface RoomGroup {
    /** A category; "" for rooms without one. */
    readonly name: string;
    readonly rooms: readonly RoomEntry[];
}

/** Sorts rooms by position. Categories sort by their first room, after uncategorised rooms. */
export function groupRooms(rooms: Iterable<RoomEntry>, community: Chosen): RoomGroup[] {
    const listed = [...rooms].filter(
        (room) => room.community === community && room.kind !== "thread" && !room.archived,
    );
    const groups = new Map<string, RoomEntry[]>([["", []]]);
    for (const room of listed.sort(byPlace)) {
        const name = room.category ?? "";
        if (!groups.get(name)?.push(room)) groups.set(name, [room]);
    }
    return [...groups].filter(([, members]) => members.length).map(([name, members]) => ({ name, rooms: members }));
}

/** Sorts by position, then by creation order. */
export const byPlace = (one: RoomEntry, other: RoomEntry) =>
    one.position - other.position || (one.id < other.id ? -1 : 1);
