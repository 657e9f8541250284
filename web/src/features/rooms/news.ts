import { isUnread, type RoomEntry, type RoomId } from "@hubbub/sdk";
import { type Level, levelOf } from "@/lib/notification-levels.ts";
import type { Chosen } from "./chosen-community.ts";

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
