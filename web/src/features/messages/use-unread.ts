import type { RoomId, Seq, Timeline, UserId } from "@hubbub/sdk";
import { useMemo, useRef, useState } from "react";
import { type Entry, firstUnread } from "./entries.ts";
import { useLastRead } from "./use-mark-read.ts";

export interface Unread {
    lastRead: Seq | null;
    /** The row that gets the "New" line. -1 if nothing is unread, or the first unread message may not be loaded yet. */
    index: number;
    /** Whether to offer a jump to the first unread message. */
    isFar: boolean;
    /** Withdraws that offer. */
    onDismiss: () => void;
}

/** Finds the first unread message of a list. */
export function useUnread(room: RoomId, line: Timeline, entries: readonly Entry[], me: UserId): Unread {
    const lastRead = useLastRead(room, line);
    const index = useMemo(() => firstUnread(entries, lastRead, me), [entries, lastRead, me]);
    const isAbove = index === 0 && line.moreBefore;
    // The offer outlasts the loading of older messages: it ends when the reader gets there or dismisses it.
    const wasAbove = useRef(false);
    if (isAbove) wasAbove.current = true;
    const [isDismissed, setDismissed] = useState(false);
    return {
        lastRead,
        index: isAbove ? -1 : index,
        isFar: wasAbove.current && index >= 0 && !isDismissed,
        onDismiss: () => setDismissed(true),
    };
}
