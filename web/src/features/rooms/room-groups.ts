/** How rooms stand in their list. Pure. */

import { isUnread, type RoomEntry, type RoomId } from "@hubbub/sdk";
import { type Level, levelOf } from "@/lib/notification-levels.ts";
import type { Chosen } from "./chosen-community.ts";

export interface RoomGroup {
    /** A category; "" for rooms without one. */
    readonly name: string;
    readonly rooms: readonly RoomEntry[];
}

export interface Grouped {
    readonly groups: readonly RoomGroup[];
    readonly archived: readonly RoomEntry[];
    /** Threads with something new: they are reached from their message otherwise. */
    readonly threads: readonly RoomEntry[];
}

/** Rooms by position; a category stands where its first room does, and rooms without one come first. */
export function groupRooms(rooms: Iterable<RoomEntry>, community: Chosen): Grouped {
    const own = [...rooms].filter((room) => room.community === community);
    const listed = own.filter((room) => room.kind !== "thread").sort(byPlace);
    const groups = new Map<string, RoomEntry[]>([["", []]]);
    for (const room of listed) {
        if (room.archived) continue;
        const name = room.category ?? "";
        if (!groups.get(name)?.push(room)) groups.set(name, [room]);
    }
    return {
        groups: [...groups]
            .filter(([, members]) => members.length)
            .map(([name, members]) => ({ name, rooms: members })),
        archived: listed.filter((room) => room.archived),
        threads: own.filter((room) => room.kind === "thread" && isUnread(room)),
    };
}

/** Rooms of the same position stand in the order in which they were made. */
const byPlace = (one: RoomEntry, other: RoomEntry) => one.position - other.position || (one.id < other.id ? -1 : 1);

export interface News {
    readonly mentions: number;
    readonly isUnread: boolean;
}

/** What is new in each community; of direct messages, how many conversations. Muted rooms tell of mentions alone. */
export function newsOf(rooms: Iterable<RoomEntry>, levels: Readonly<Record<RoomId, Level>>): Map<Chosen, News> {
    const news = new Map<Chosen, News>();
    for (const room of rooms) {
        if (!isUnread(room)) continue;
        const isMuted = levelOf(room.id, levels) === "none";
        const key = room.community ?? "direct";
        const before = news.get(key) ?? { mentions: 0, isUnread: false };
        const counted = room.community ? room.mentions : isMuted ? 0 : 1;
        // A thread that is not about the reader makes no noise.
        const isNews = !isMuted && room.kind !== "thread";
        news.set(key, { mentions: before.mentions + counted, isUnread: before.isUnread || isNews });
    }
    return news;
}
