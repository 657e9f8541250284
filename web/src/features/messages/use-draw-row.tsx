import type { Seq } from "@hubbub/sdk";
import { useValue } from "@/lib/client.ts";
import { useEditing } from "@/lib/editing.ts";
import { isSameDay } from "@/lib/format.ts";
import { selectingIn } from "./actions.ts";
import { type Entry, isContinued, isMessage, isQuiet, timeOfEntry } from "./entries.ts";
import type { ListState } from "./list-state.ts";
import { MessageRow } from "./message-row.tsx";
import type { NoticesAt } from "./use-notices.ts";

/** Returns the function that draws a row, with the separators and the author's name that its position calls for. */
export function useDrawRow(
    { room, entries, me, unread, post }: ListState,
    noticesAt: NoticesAt,
    flashed: Seq | null,
    isThread: boolean,
) {
    const editing = useEditing(room);
    const isSelectable = useValue(selectingIn) === room;
    return (entry: Entry, index: number) => {
        const before = entries[index - 1];
        const isFirstUnread = index === unread.index;
        const notices = noticesAt(index);
        const earlier = notices?.ts ?? (before && timeOfEntry(before));
        // A thread starts with the message it answers, which already shows the day.
        const isNextDay = earlier ? !isSameDay(earlier, timeOfEntry(entry)) : !isThread;
        return (
            <MessageRow
                room={room}
                me={me}
                entry={entry}
                notices={notices?.node}
                isFirst={!isQuiet(entry) && (isFirstUnread || !!notices || !isContinued(before, entry, me))}
                isFirstOfDay={isMessage(entry) && isNextDay}
                isFirstUnread={isFirstUnread}
                isSelectable={isSelectable}
                Footer={post?.Footer}
                isFlashed={isMessage(entry) && entry.seq === flashed}
                isEditing={isMessage(entry) && entry.seq === editing}
            />
        );
    };
}
