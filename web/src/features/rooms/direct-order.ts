/** Sorts conversations by latest activity. The protocol gives no times, so they are recorded when a head advances. */

import { isUnread, type RoomEntry, type RoomId, type Seq } from "@hubbub/sdk";
import { useMemo } from "react";
import { client } from "@/lib/client.ts";
import { useListedRooms } from "@/lib/listed-rooms.ts";
import { load, save } from "@/lib/storage.ts";

type Heads = Readonly<Record<RoomId, { readonly head: Seq; readonly at: number }>>;

/** Records when each conversation's head advanced. Returns the same object if none did. */
export function noteHeads(known: Heads, rooms: Iterable<RoomEntry>, now: number): Heads {
    const grown = [...rooms].filter((room) => room.community === null && room.head > (known[room.id]?.head ?? -1));
    if (!grown.length) return known;
    // On the first visit there are no times yet, so conversations keep their creation order.
    const at = Object.keys(known).length ? now : 0;
    return { ...known, ...Object.fromEntries(grown.map(({ id, head }) => [id, { head, at }])) };
}

export const sortDirect = (rooms: Iterable<RoomEntry>, heads: Heads): RoomEntry[] =>
    [...rooms]
        .filter((room) => room.community === null && room.kind !== "thread")
        .sort(({ id: one }, { id: other }) => {
            const later = (heads[other]?.at ?? 0) - (heads[one]?.at ?? 0);
            return later || (one < other ? 1 : -1);
        });

/** A new direct conversation has only its two join events. */
export const isBlank = (room: RoomEntry): boolean => room.kind === "dm" && room.head <= 2 && !isUnread(room);

/** Where this browser keeps the reader's closed conversations, each with the head at which it was closed. */
export const closedKey = (): string => `closed-direct.${client.state.me.get()?.id}`;

/** Whether lists show a room that is not open: a conversation must have messages or a draft, and not be dismissed. */
export function isListed(room: RoomEntry): boolean {
    if (room.community) return true;
    if (room.request === "declined") return false;
    if (room.head <= (load<Record<RoomId, Seq>>(closedKey(), {})[room.id] ?? -1)) return false;
    return !isBlank(room) || client.drafts.of(room.id).get() !== "";
}

let heads: Heads = load("direct-heads", {});

export function useDirect(): RoomEntry[] {
    const rooms = useListedRooms();
    return useMemo(() => {
        const next = noteHeads(heads, rooms.values(), Date.now());
        if (next !== heads) save("direct-heads", next);
        heads = next;
        return sortDirect(rooms.values(), heads);
    }, [rooms]);
}
