/** The messages of a room or a thread: a list that draws what is seen, stands at its end and keeps still while anything moves. */

import type { RoomId, Seq, Timeline } from "@hubbub/sdk";
import { lazy, type ReactNode, useEffect, useLayoutEffect, useMemo, useRef, useState } from "react";
import { navigate } from "wouter/use-browser-location";
import { client, useMe, useValue } from "@/lib/client.ts";
import { useEditing } from "@/lib/editing.ts";
import { isSameDay } from "@/lib/format.ts";
import { jumpTo } from "@/lib/jump.ts";
import { useRoomFacts } from "@/lib/room-facts.ts";
import { roomIsReadable, soon } from "@/lib/soon.ts";
import { text } from "@/lib/text/text.ts";
import { nameOfRoom } from "@/parts/room/room-name.ts";
import { Part } from "@/ui/part.tsx";
import { openedTool } from "./actions.ts";
import { DrawnRows } from "./drawn-rows.tsx";
import { countAfter, type Entry, firstUnread, isContinued, isMessage, isQuiet, timeOfEntry } from "./entries.ts";
import css from "./message-list.module.css";
import { MessageRow } from "./message-row.tsx";
import type { NoticesBetween } from "./notices.tsx";
import { RoomStart } from "./room-start.tsx";
import { RowWindow } from "./row-window.ts";
import { Skeleton } from "./skeleton.tsx";
import { useEntries, usePacedTimeline } from "./use-entries.ts";
import { useJumps } from "./use-jumps.ts";
import { useKeys } from "./use-keys.ts";
import { useLatch } from "./use-latch.ts";
import { forgetMessages } from "./use-message.ts";
import { usePages } from "./use-pages.ts";
import { usePointer } from "./use-pointer.ts";
import { useAuthorsPresence } from "./use-presence.ts";
import { useLastRead, useReading } from "./use-reading.ts";

const Tools = lazy(() => import("./tools.tsx"));
const PresentPill = soon(() => import("./later.ts").then((later) => ({ default: later.PresentPill })));
const UnreadPill = soon(() => import("./later.ts").then((later) => ({ default: later.UnreadPill })));
const DayPill = soon(() => import("./later.ts").then((later) => ({ default: later.DayPill })));
const Announcer = soon(() => import("./later.ts").then((later) => ({ default: later.Announcer })));
const RoomNotices = soon(() => import("./later.ts").then((later) => ({ default: later.RoomNotices })));

/** Rows beyond the screen are drawn when those on it have been seen. */
const BEYOND_AFTER_MS = 100;

interface MessageListProps {
    room: RoomId;
    /** The message that the address names. */
    target?: Seq | null;
    /** A pane is open beside the list. Its address names no message, and the list keeps its place. */
    hasPane?: boolean;
    /** What stands above the first message; a room's own beginning without it. */
    start?: ReactNode;
}

export function MessageList({ room, target = null, hasPane = false, start }: MessageListProps) {
    const { line, isBusy } = usePacedTimeline(room);
    const entries = useEntries(line);
    if (!line.loaded && !entries.length) {
        return (
            <div className={css.list}>
                <Skeleton />
            </div>
        );
    }
    return (
        <Rows
            room={room}
            target={target}
            hasPane={hasPane}
            start={start}
            line={line}
            isBusy={isBusy}
            entries={entries}
        />
    );
}

interface RowsProps extends Required<Omit<MessageListProps, "start">> {
    start: ReactNode;
    line: Timeline;
    isBusy: boolean;
    entries: readonly Entry[];
}

function Rows({ room, target, hasPane, start, line, isBusy, entries }: RowsProps) {
    const me = useMe()?.id ?? "";
    const scroller = useRef<HTMLDivElement>(null);
    const facts = useRoomFacts(room);
    const name = start ? text("messages.threadTitle") : nameOfRoom(facts);
    const editing = useEditing(room);

    const lastRead = useLastRead(room, line);
    const unread = useMemo(() => firstUnread(entries, lastRead, me), [entries, lastRead, me]);
    /** Where more was loaded above, the first unread one may be there. */
    const isUnreadAbove = unread === 0 && line.moreBefore;
    /** From then on the way there is offered until the reader was there, also once it is loaded. */
    const isUnreadFar = useRef(false);
    if (isUnreadAbove) isUnreadFar.current = true;
    const [isDismissed, dismiss] = useState(false);
    const [noticesBetween, setNotices] = useState<NoticesBetween | null>(null);
    const [opensAt] = useState(() => (target === null && !isUnreadAbove ? unread : -1));

    const latch = useLatch(scroller, target === null && opensAt < 0);
    latch.moreAfter = line.moreAfter;
    const isFollowing = useValue(latch.isFollowing);
    const [rows] = useState(() => {
        const seq = entries[opensAt]?.seq ?? null;
        return new RowWindow(latch, seq === null ? null : { seq, align: "start" });
    });
    rows.isBusy = isBusy;
    const seen = useRef(lastRead ?? line.applied);
    if (isFollowing && !line.moreAfter) seen.current = line.applied;

    const { look, failure, retry } = usePages(room, line, scroller);
    const { flashed, isWaiting } = useJumps({ room, target, line, entries, scroller, rows });
    const keys = useKeys({ room, me, entries, scroller, rows, latch });
    const { active, isUsed, use, props: pointer } = usePointer();
    useReading(room, line, isFollowing);
    useAuthorsPresence(line.messages);

    useLayoutEffect(latch.stay, [latch, noticesBetween]);
    const isOpened = useRef(false);
    useEffect(() => {
        const keepsPlace = target !== null || (hasPane && isOpened.current);
        isOpened.current = true;
        if (!keepsPlace && client.timelines.get(room).moreAfter) void client.timelines.loadNewest(room).catch(() => {});
    }, [room, target]);
    useEffect(() => client.timelines.setFollowing(room, isFollowing), [room, isFollowing]);
    useEffect(() => openedTool.subscribe(() => use(true)), [use]);
    useEffect(roomIsReadable, []);
    // Edits and deletions are pushed only while a room is open.
    useEffect(() => forgetMessages, []);
    useEffect(() => {
        const timer = setTimeout(() => rows.seen(), BEYOND_AFTER_MS);
        return () => clearTimeout(timer);
    }, [rows]);

    const written = line.outgoing.at(-1)?.key;
    const lastWritten = useRef(written);
    useLayoutEffect(() => {
        // Sending a message scrolls to it.
        if (written && written !== lastWritten.current && !latch.isFollowing.get()) void toPresent();
        lastWritten.current = written;
    });

    const toPresent = async () => {
        // What stands beside the list stays.
        if (target !== null) navigate(location.pathname.replace(/\/\d+$/, "") + location.search, { replace: true });
        await client.timelines.loadNewest(room).catch(() => {});
        latch.moreAfter = client.timelines.get(room).moreAfter;
        latch.follow();
    };

    /** What happened before the first message that is loaded belongs to those above it. */
    const firstShown = line.moreBefore ? Number.POSITIVE_INFINITY : 0;
    const draw = (entry: Entry, index: number) => {
        const before = entries[index - 1];
        const isFirstUnread = index === unread && !isUnreadAbove;
        // The first reply of a thread stands below what it answers, and that tells the day.
        const notices = noticesBetween?.(before, entry, firstShown);
        const earlier = notices?.ts ?? (before && timeOfEntry(before));
        const isNextDay = earlier ? !isSameDay(earlier, timeOfEntry(entry)) : !start;
        const isFirstOfDay = isMessage(entry) && isNextDay;
        const seq = isMessage(entry) ? entry.seq : null;
        return (
            <MessageRow
                room={room}
                me={me}
                entry={entry}
                notices={notices?.node}
                isFirst={!isQuiet(entry) && (isFirstUnread || !!notices || !isContinued(before, entry, me))}
                isFirstOfDay={isFirstOfDay}
                isFirstUnread={isFirstUnread}
                isFlashed={seq !== null && seq === flashed}
                isEditing={seq !== null && seq === editing}
            />
        );
    };

    return (
        <div className={css.list}>
            <div
                ref={scroller}
                className={css.scroller}
                role="log"
                aria-live="off"
                aria-label={text("messages.label", { room: name })}
                // biome-ignore lint/a11y/noNoninteractiveTabindex: it scrolls, and its rows are reached by the arrows
                tabIndex={0}
                data-list={room}
                data-waiting={isWaiting || undefined}
                data-thread={start ? true : undefined}
                {...pointer}
                onScroll={() => {
                    rows.scrolled();
                    if (isUnreadFar.current && !isUnreadAbove && rows.inView[0] <= unread) dismiss(true);
                    look();
                }}
                onKeyDown={keys.onKeyDown}
                onFocus={(event) => {
                    keys.onFocus(event);
                    pointer.onFocus(event);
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
                <DrawnRows rows={rows} entries={entries} me={me} focused={keys.focused} draw={draw} />
                <div>{!line.moreAfter && noticesBetween?.(entries.at(-1), undefined, firstShown)?.node}</div>
            </div>
            {isWaiting && (
                <div className={css.waiting}>
                    <Skeleton />
                </div>
            )}
            <Part instead={null}>
                {!isWaiting && <DayPill room={room} entries={entries} rows={rows} scroller={scroller} />}
                {isUnreadFar.current && unread >= 0 && !isDismissed && (
                    <UnreadPill
                        onGo={() => jumpTo(room, (lastRead ?? 0) + 1, "start")}
                        onDismiss={() => dismiss(true)}
                    />
                )}
                <PresentPill latch={latch} news={countAfter(line.messages, seen.current, me)} onGo={toPresent} />
                <Announcer room={room} />
                <RoomNotices room={room} line={line} onChange={setNotices} />
            </Part>
            {isUsed && (
                <Part instead={null}>
                    <Tools room={room} active={active} />
                </Part>
            )}
        </div>
    );
}
