/** How rooms stand in their list. Pure. */

import type { RoomEntry } from "@hubbub/sdk";
import type { Chosen } from "./chosen-community.ts";

export interface RoomGroup {
    /** A category; "" for rooms without one. */
    readonly name: string;
    readonly rooms: readonly RoomEntry[];
}

/** Rooms by position; a category stands where its first room does, and rooms without one come first. */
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

/** Rooms of the same position stand in the order in which they were made. */
export const byPlace = (one: RoomEntry, other: RoomEntry) =>
    one.position - other.position || (one.id < other.id ? -1 : 1);
