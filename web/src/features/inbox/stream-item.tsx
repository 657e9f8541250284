import { type InboxItem, isConversation, type RoomEntry } from "@hubbub/sdk";
import { ArrowDown, Check, Reply } from "lucide-react";
import { type ComponentType, memo, useId, useLayoutEffect, useRef, useState } from "react";
import { Link } from "wouter";
import { SourceRoom, useCommunities, useTimeline, useValue } from "@/lib/client.ts";
import { useListedRooms } from "@/lib/listed-rooms.ts";
import { replies } from "@/lib/reply.ts";
import { useRoomMetadata } from "@/lib/room-metadata.ts";
import { dropTempField, tempField } from "@/lib/temp-field.ts";
import { text } from "@/lib/text/text.ts";
import { Composer } from "@/parts/composer/composer.tsx";
import ComposerTools from "@/parts/composer/composer-tools.tsx";
import { useReadOnlyReason } from "@/parts/composer/use-read-only-reason.ts";
import { EmojiText } from "@/parts/markdown/emoji-text.tsx";
import { RoomIcon } from "@/parts/room/room-icon.tsx";
import { nameOfRoom, useRoomName } from "@/parts/room/room-name.ts";
import { IconButton } from "@/ui/button.tsx";
import { pathOf, startReply, takesReplies } from "./commands.ts";
import { ItemMessages, type MessagesProps } from "./item-messages.tsx";
import type { Item, Stream } from "./stream.ts";
import css from "./stream-item.module.css";
import { useNear } from "./use-near.ts";
import { SWIPE_PX, useSwipe } from "./use-swipe.ts";

/** Messages shown of a room at first, and added by each request for earlier ones. */
const SHOWN_FIRST = 20;
const SHOWN_MORE = 50;

interface StreamItemProps {
    stream: Stream;
    item: Item;
    isCurrent: boolean;
    isReplying: boolean;
    /** The unread mentions and replies of all rooms. */
    mentions: readonly InboxItem[];
    Messages: ComponentType<MessagesProps>;
}

/** One room of the stream. It is loaded and followed only while it is near the screen. */
export const StreamItem = memo(function StreamItem({
    stream,
    item,
    isCurrent,
    isReplying,
    mentions,
    Messages,
}: StreamItemProps) {
    const room = useRoomMetadata(item.room);
    const box = useRef<HTMLElement>(null);
    const title = useId();
    const { isNear, height } = useNear(box);
    const [limit, setLimit] = useState(SHOWN_FIRST);
    const { offset, props: swipe } = useSwipe((side) => (side === "right" ? stream.markRead(item) : stream.skip(1)));
    useReplyToMessage(stream, item);
    if (!room) return null;
    const own = mentions.filter(({ message }) => message.room === room.id);
    const isLoaded = isNear || isReplying;
    return (
        <section
            ref={box}
            className={css.item}
            style={{ height: isLoaded ? undefined : height }}
            tabIndex={-1}
            aria-labelledby={title}
            aria-current={isCurrent || undefined}
            data-item=""
            onFocus={() => stream.select(item)}
            onPointerDownCapture={() => stream.select(item)}
            {...swipe}
        >
            {offset !== 0 && <SwipeHint offset={offset} />}
            <SourceRoom value={room.id}>
                <div className={css.card} style={{ translate: offset ? `${offset}px` : undefined }}>
                    <header className={css.header}>
                        <RoomIcon room={room} />
                        <Title id={title} room={room} own={own} />
                        {takesReplies(item) && (
                            <IconButton
                                label={text("inbox.replyIn", { room: nameOfRoom(room) })}
                                icon={<Reply size={18} className="pointing" />}
                                onClick={() => startReply(stream, item)}
                            />
                        )}
                        <IconButton
                            label={text("inbox.markRead", { room: nameOfRoom(room) })}
                            icon={<Check size={18} />}
                            onClick={() => stream.markRead(item, true)}
                        />
                    </header>
                    {isLoaded ? (
                        <ItemMessages
                            stream={stream}
                            item={item}
                            room={room}
                            addressed={own.map(({ message }) => message)}
                            limit={limit}
                            isLive={isReplying}
                            Messages={Messages}
                            onEarlier={() => setLimit(limit + SHOWN_MORE)}
                        />
                    ) : (
                        <div className={css.waiting} />
                    )}
                    {isReplying && <ReplyField room={room} />}
                </div>
            </SourceRoom>
        </section>
    );
});

function reasonOf(badge: number, own: readonly InboxItem[]): string {
    const count = Math.max(badge, own.filter(({ reason }) => reason !== "reply").length);
    if (count) return text("rooms.mentions", { count });
    return own.length ? text("inbox.repliesToYou", { count: own.length }) : "";
}

function Title({ id, room, own }: { id: string; room: RoomEntry; own: readonly InboxItem[] }) {
    const reason = reasonOf(useListedRooms().get(room.id)?.mentions ?? 0, own);
    const communities = useCommunities();
    const parent = useRoomName(room.parent?.room ?? "");
    const place = [parent, communities.size > 1 && communities.get(room.community ?? "")?.name]
        .filter(Boolean)
        .join(" · ");
    return (
        <div id={id} className={css.title}>
            <h2>
                <Link href={pathOf(room)} dir="auto">
                    {isConversation(room) ? nameOfRoom(room) : <EmojiText text={room.name} />}
                </Link>
            </h2>
            {place && <bdi>{place}</bdi>}
            {reason && <b>{reason}</b>}
        </div>
    );
}

function SwipeHint({ offset }: { offset: number }) {
    return (
        <div
            className={css.hint}
            data-side={offset > 0 ? "left" : "right"}
            data-armed={Math.abs(offset) >= SWIPE_PX || undefined}
            aria-hidden="true"
        >
            <span>
                {offset > 0 ? <Check size={22} /> : <ArrowDown size={22} />}
                {text(offset > 0 ? "inbox.read" : "inbox.skip")}
            </span>
        </div>
    );
}

function ReplyField({ room }: { room: RoomEntry }) {
    const box = useRef<HTMLDivElement>(null);
    const isClosed = useReadOnlyReason(room.id) !== null;
    const awaited = useValue(tempField);
    useLayoutEffect(() => {
        box.current?.parentElement?.scrollIntoView({ block: "nearest" });
        return () => dropTempField(room.id);
    }, [room.id]);
    const end = useRef<HTMLDivElement>(null);
    const { messages, outgoing, me } = useTimeline(room.id);
    const lastOwn = outgoing.at(-1) ?? messages.findLast(({ by }) => by === me)?.seq;
    const [ownAtFirst] = useState(lastOwn);
    // The field sticks to the screen, so a reply or its refusal may appear out of view.
    useLayoutEffect(() => {
        if (lastOwn !== ownAtFirst) end.current?.scrollIntoView({ block: "nearest" });
    }, [lastOwn, ownAtFirst]);
    // The reason takes the focus, so that a reply typed without looking does not run as commands.
    useLayoutEffect(() => {
        if (!isClosed) return;
        dropTempField(room.id);
        if (document.activeElement === document.body) box.current?.focus();
    }, [room.id, isClosed, awaited]);
    const label = room.parent ? text("composer.thread") : text("composer.placeholder", { room: nameOfRoom(room) });
    return (
        <>
            <div ref={box} className={css.reply} tabIndex={-1} data-reply="">
                <Composer room={room.id} label={label} Tools={ComposerTools} />
            </div>
            <div ref={end} className={css.foot} />
        </>
    );
}

/** Choosing "Reply" on one of the messages opens the composer. */
function useReplyToMessage(stream: Stream, item: Item): void {
    useLayoutEffect(
        () =>
            replies.subscribe(() => {
                const { current, replying } = stream.state.get();
                if (current === item && replying !== item && replies.get()[item.room]) startReply(stream, item);
            }),
        [stream, item],
    );
}
