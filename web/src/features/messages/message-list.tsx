/** The messages of a room or a thread: a virtual list that follows its end and holds its position while rows change. */

import type { RoomId, Seq, Timeline } from "@hubbub/sdk";
import { lazy, type ReactNode, useEffect, useRef, useState } from "react";
import { useMe } from "@/lib/client.ts";
import { useRoomMetadata } from "@/lib/room-metadata.ts";
import { roomIsReadable, soon } from "@/lib/soon.ts";
import { text } from "@/lib/text/core.ts";
import { nameOfRoom } from "@/parts/room/room-name.ts";
import { Boundary } from "@/ui/boundary.tsx";
import { openedTool } from "./actions.ts";
import { DrawnRows } from "./drawn-rows.tsx";
import { type Entry, keyOf } from "./entries.ts";
import type { ListState, PostOptions } from "./list-state.ts";
import css from "./message-list.module.css";
import { RoomStart } from "./room-start.tsx";
import { Skeleton } from "./skeleton.tsx";
import { useAutoScroll } from "./use-auto-scroll.ts";
import { useDrawRow } from "./use-draw-row.tsx";
import { useEntries, useThrottledTimeline } from "./use-entries.ts";
import { useFollowing } from "./use-following.ts";
import { useJumpToPresent } from "./use-jump-to-present.ts";
import { useJumps } from "./use-jumps.ts";
import { forgetMessages } from "./use-message.ts";
import { useNotices } from "./use-notices.ts";
import { usePages } from "./use-pages.ts";
import { usePointer } from "./use-pointer.ts";
import { useRowWindow } from "./use-row-window.ts";
import { useUnread } from "./use-unread.ts";

const ListOverlays = soon(() => import("./list-overlays.tsx"));
const Tools = lazy(() => import("./tools.tsx"));

interface MessageListProps {
    room: RoomId;
    /** The message that the URL names. */
    target?: Seq | null;
    /** While a pane is open the URL names no message, but the list keeps its position. */
    hasPane?: boolean;
    /** Shown above the first message, in place of the room's introduction. */
    start?: ReactNode;
    post?: PostOptions;
}

export function MessageList(props: MessageListProps) {
    const { line, isBusy } = useThrottledTimeline(props.room);
    const entries = useEntries(line);
    if (!line.loaded && !entries.length) {
        return (
            <div className={css.list}>
                <Skeleton />
            </div>
        );
    }
    return <Rows {...props} line={line} isBusy={isBusy} entries={entries} />;
}

interface RowsProps extends MessageListProps {
    line: Timeline;
    isBusy: boolean;
    entries: readonly Entry[];
}

function Rows({ room, target = null, hasPane, start, post, line, isBusy, entries }: RowsProps) {
    const me = useMe()?.id ?? "";
    const scroller = useRef<HTMLDivElement>(null);
    const metadata = useRoomMetadata(room);
    const unread = useUnread(room, line, entries, me);
    const opensAtNews = target === null && !post?.opensAtTop;
    const opensAt = opensAtNews ? entries[unread.index] : undefined;
    const autoScroll = useAutoScroll(scroller, opensAtNews && !opensAt);
    autoScroll.moreAfter = line.moreAfter;
    const rows = useRowWindow(autoScroll, opensAt, isBusy);
    const list: ListState = { room, target, line, entries, me, scroller, rows, autoScroll, unread, post };
    const { loadIfNeeded, failure, retry } = usePages(room, line, scroller);
    const { flashed, isWaiting } = useJumps(list);
    const [focused, setFocused] = useState<string | null>(null);
    const { active, isUsed, use, props: pointer } = usePointer();
    const [noticesAt, setNotices] = useNotices(list);
    const toPresent = useJumpToPresent(list, hasPane);
    const draw = useDrawRow(list, noticesAt, flashed, !!start && !post);
    const seen = useFollowing(list);
    useEffect(() => openedTool.subscribe(() => use(true)), [use]);
    useEffect(roomIsReadable, []);
    // Cached messages would go stale: edits and deletions are pushed only while a room is open.
    useEffect(() => forgetMessages, []);

    return (
        <div className={css.list}>
            <div
                ref={scroller}
                className={css.scroller}
                role="log"
                aria-live="off"
                aria-label={text("messages.label", {
                    room: start ? text("messages.threadTitle") : nameOfRoom(metadata),
                })}
                // biome-ignore lint/a11y/noNoninteractiveTabindex: it scrolls, and the arrow keys move between its rows
                tabIndex={0}
                data-list={room}
                data-waiting={isWaiting || undefined}
                data-thread={start ? true : undefined}
                {...pointer}
                // The list's keys load later, and the browser's own animated scroll can stop short of the end.
                onKeyDown={({ key, target }) => {
                    if (key === "End" && target === scroller.current && !line.moreAfter) autoScroll.follow();
                }}
                onScroll={() => {
                    rows.scrolled();
                    if (unread.isFar && rows.inView[0] <= unread.index) unread.onDismiss();
                    loadIfNeeded();
                }}
            >
                <div className={css.above}>
                    {start ?? (
                        <RoomStart
                            room={room}
                            isEmpty={!entries.length}
                            isLoading={line.moreBefore}
                            failure={failure}
                            onRetry={retry}
                        />
                    )}
                </div>
                <DrawnRows
                    rows={rows}
                    entries={entries}
                    me={me}
                    focused={focused === null ? -1 : entries.findIndex((entry) => keyOf(entry, me) === focused)}
                    draw={draw}
                />
                <div>{!line.moreAfter && noticesAt(entries.length)?.node}</div>
            </div>
            {isWaiting && (
                <div className={css.waiting}>
                    <Skeleton />
                </div>
            )}
            <Boundary instead={null}>
                <ListOverlays
                    {...list}
                    seen={seen}
                    focused={focused}
                    setFocused={setFocused}
                    isWaiting={isWaiting}
                    onPresent={toPresent}
                    onNotices={setNotices}
                />
            </Boundary>
            {isUsed && (
                <Boundary instead={null}>
                    <Tools room={room} active={active} />
                </Boundary>
            )}
        </div>
    );
}
