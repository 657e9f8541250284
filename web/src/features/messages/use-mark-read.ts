import type { RoomId, Seq, Timeline } from "@hubbub/sdk";
import { useEffect, useState, useSyncExternalStore } from "react";
import { client } from "@/lib/client.ts";
import { roomMarks } from "@/lib/room-marks.ts";

const isPageActive = () => document.visibilityState === "visible" && document.hasFocus();

function watchAttention(changed: () => void): () => void {
    const ends = new AbortController();
    for (const name of ["focus", "blur"]) addEventListener(name, changed, { signal: ends.signal });
    document.addEventListener("visibilitychange", changed, { signal: ends.signal });
    return () => ends.abort();
}

/** Marks the room as read while its end is visible and the window is active. */
export function useMarkRead(room: RoomId, line: Timeline, isAtEnd: boolean): void {
    const isReading = useSyncExternalStore(watchAttention, isPageActive) && isAtEnd && line.loaded && !line.moreAfter;
    useEffect(() => {
        if (isReading) client.read(room, line.applied);
    }, [room, isReading, line.applied]);
}

function unreadAfter(room: RoomId): Seq | null {
    const entry = client.state.rooms.get().get(room);
    const marked = roomMarks.get()[room]?.unread_from;
    if (marked) return marked - 1;
    return entry && entry.read < entry.head ? entry.read : null;
}

/**
 * The read marker when the room was opened, which positions the "New" line. It moves only if messages arrive while the
 * user is away.
 */
export function useLastRead(room: RoomId, line: Timeline): Seq | null {
    const [lastRead, setLastRead] = useState(() => unreadAfter(room));
    // A hidden page gets only the room's badge; the messages load when it is shown again.
    const missed = useSyncExternalStore(
        client.state.rooms.subscribe,
        () => document.hidden && unreadAfter(room) !== null,
    );
    useEffect(() => {
        if (isPageActive() || !(line.applied || missed)) return;
        setLastRead((before) => {
            const after = unreadAfter(room);
            return after !== null && (before === null || after > before) ? after : before;
        });
    }, [room, line.applied, missed]);
    return lastRead;
}
