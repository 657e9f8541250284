/** Which rooms, threads and conversations wait in the inbox, and in which order. */

import { isConversation, isUnread, type RoomEntry, type RoomId, type Seq } from "@hubbub/sdk";
import { type Levels, levelOf } from "@/lib/notification-levels.ts";
import type { RoomMarks } from "@/lib/room-marks.ts";

/** A muted room counts only for its mentions, and a message request never. */
export function unreadRooms(rooms: Iterable<RoomEntry>, levels: Levels, marks: RoomMarks): RoomEntry[] {
    const hasNews = (room: RoomEntry) => isUnread(room) && (room.mentions > 0 || levelOf(room.id, levels) !== "none");
    return [...rooms].filter((room) => !room.request && (hasNews(room) || marks[room.id]?.unread_from));
}

/** Mentions and replies, conversations, threads, favourites, then the rest; each by community and position. */
export function byUrgency(rooms: readonly RoomEntry[], marks: RoomMarks, addressed: ReadonlySet<RoomId>): RoomEntry[] {
    const rank = (room: RoomEntry) => {
        if (room.mentions || addressed.has(room.id)) return 0;
        if (isConversation(room)) return 1;
        if (room.parent) return 2;
        return marks[room.id]?.favourite ? 3 : 4;
    };
    return rooms.toSorted(
        (one, other) =>
            rank(one) - rank(other) ||
            (one.community ?? "").localeCompare(other.community ?? "") ||
            one.position - other.position ||
            one.id.localeCompare(other.id),
    );
}

/** The last seq that counts as read: a mark as unread moves it back. */
export const lastRead = (room: RoomEntry, marks: RoomMarks): Seq =>
    Math.min(room.read, (marks[room.id]?.unread_from ?? Infinity) - 1);
