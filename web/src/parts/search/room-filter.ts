/** A room's search filter: `in:general`, or its id if the name would not resolve to it. */

import { isConversation, type RoomEntry } from "@hubbub/sdk";
import { client } from "@/lib/client.ts";
import type { Filter } from "./search-text.ts";

const plain = (name: string) => name.normalize("NFKC").trim().toLowerCase();

/** Rooms that a search can be narrowed to. Messages of a thread count as those of the room it began in. */
export const searchedRooms = (): RoomEntry[] =>
    [...client.state.rooms.get().values()].filter(({ kind }) => kind !== "thread");

function named(name: string): RoomEntry[] {
    return searchedRooms().filter((room) => !isConversation(room) && plain(room.name) === plain(name));
}

export function inRoom(room: RoomEntry): Filter {
    const isOnly = !isConversation(room) && !/["“”„‟]/.test(room.name) && named(room.name).length === 1;
    return { operator: "in", value: isOnly ? room.name : room.id, isExcluded: false };
}

/** The room that a filter names, if it matches exactly one of the user's rooms. */
export function roomOf(value: string): RoomEntry | undefined {
    const [room, ...others] = named(value);
    return client.state.rooms.get().get(value) ?? (others.length ? undefined : room);
}
