import { isUnread, type RoomEntry, type RoomId } from "@hubbub/sdk";
import { type Level, levelOf } from "@/lib/notification-levels.ts";
import type { Chosen } from "./chosen-community.ts";

export interface News {
    readonly mentions: number;
    readonly isUnread: boolean;
}

/**
 * Each community's unread state; for direct messages, the number of unread conversations. Muted rooms contribute only
 * mentions.
 */
export function newsOf(rooms: Iterable<RoomEntry>, levels: Readonly<Record<RoomId, Level>>): Map<Chosen, News> {
    const news = new Map<Chosen, News>();
    for (const room of rooms) {
        if (!isUnread(room)) continue;
        const isMuted = levelOf(room.id, levels) === "none";
        const key = room.community ?? "direct";
        const before = news.get(key) ?? { mentions: 0, isUnread: false };
        const counted = room.community ? room.mentions : isMuted ? 0 : 1;
        // Threads contribute only mentions.
        const isNews = !isMuted && room.kind !== "thread";
        news.set(key, { mentions: before.mentions + counted, isUnread: before.isUnread || isNews });
    }
    return news;
}
