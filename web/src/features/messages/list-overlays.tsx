import type { Seq } from "@hubbub/sdk";
import { useEffect } from "react";
import { useValue } from "@/lib/client.ts";
import { jumpTo } from "@/lib/jump.ts";
import { selectingIn } from "./actions.ts";
import { Announcer } from "./announcer.tsx";
import { DayPill } from "./day-pill.tsx";
import { countAfter } from "./entries.ts";
import type { ListState } from "./list-state.ts";
import { type NoticesBetween, RoomNotices } from "./notices.tsx";
import { PresentPill, UnreadPill } from "./pills.tsx";
import { SelectionBar } from "./selection-bar.tsx";
import { useKeys } from "./use-keys.ts";
import { useMovedTarget } from "./use-moved-target.ts";
import { useAuthorsPresence } from "./use-presence.ts";

interface ListOverlaysProps extends ListState {
    /** The last message that the reader has seen at the end of the list. */
    seen: Seq;
    /** The message that the URL names is still loading. */
    isWaiting: boolean;
    focused: string | null;
    setFocused: (key: string | null) => void;
    onPresent: () => void;
    onNotices: (change: () => NoticesBetween | null) => void;
}

/** A list's pills, keys, selection, announcer and notices, and its authors' presence. Loaded after the messages are on screen. */
export default function ListOverlays({ seen, isWaiting, onPresent, onNotices, ...list }: ListOverlaysProps) {
    const { room, line, entries, me, scroller, rows, autoScroll, unread } = list;
    useKeys(list);
    useMovedTarget(list);
    // A post that fits on the screen is read to its end without any scrolling.
    useEffect(() => {
        if (list.post?.opensAtTop) autoScroll.arrived();
    }, []);
    const isSelecting = useValue(selectingIn) === room;
    useAuthorsPresence(line.messages);
    return (
        <>
            {!isWaiting && <DayPill room={room} entries={entries} rows={rows} scroller={scroller} />}
            {unread.isFar && (
                <UnreadPill
                    onGo={() => jumpTo(room, (unread.lastRead ?? 0) + 1, "start")}
                    onDismiss={unread.onDismiss}
                />
            )}
            {isSelecting ? (
                <SelectionBar room={room} line={line} scroller={scroller} />
            ) : (
                <PresentPill autoScroll={autoScroll} news={countAfter(line.messages, seen, me)} onGo={onPresent} />
            )}
            <Announcer room={room} />
            <RoomNotices room={room} line={line} onChange={onNotices} />
        </>
    );
}
