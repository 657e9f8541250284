import type { Message, Outgoing, RoomEntry, Seq, TimelineMessage } from "@hubbub/sdk";
import { type ComponentType, type ReactNode, useEffect, useLayoutEffect, useState } from "react";
import { client, useAccess, useTimeline, useValue } from "@/lib/client.ts";
import { text } from "@/lib/text/text.ts";
import { useHeldRoles } from "@/parts/roles/author-name.tsx";
import { attempt } from "@/ui/attempt.ts";
import { Failed, Loading } from "@/ui/states.tsx";
import { shownOf } from "./shown-messages.ts";
import type { Item, Stream } from "./stream.ts";
import css from "./stream-item.module.css";

export interface MessagesProps {
    room: RoomEntry;
    /** Drawn above `gap`. */
    earlier: readonly TimelineMessage[];
    gap: ReactNode;
    entries: readonly (TimelineMessage | Outgoing)[];
}

interface ItemMessagesProps {
    stream: Stream;
    item: Item;
    room: RoomEntry;
    addressed: readonly Message[];
    limit: number;
    /** While the reader replies, new messages show as they come. */
    isLive: boolean;
    Messages: ComponentType<MessagesProps>;
    onEarlier: () => void;
}

/** A room's unread messages as they were when it loaded. Later ones wait behind a button, so that nothing moves. */
export function ItemMessages({ stream, item, room, addressed, limit, isLive, Messages, onEarlier }: ItemMessagesProps) {
    const { id } = room;
    const line = useTimeline(id);
    const failure = useValue(client.state.failures.of(id));
    const isCaughtUp = useOpenRoom(room) && line.loaded && !line.moreAfter;
    const [frozen, freeze] = useState<Seq | undefined>(() => stream.seen.get(item));
    const hasEnd = isCaughtUp && line.applied >= (client.state.rooms.get().get(id)?.head ?? 0);
    const until = hasEnd && (isLive || frozen === undefined) ? line.applied : frozen;
    const { mentions, hasEarlier, newest, newer } = shownOf(
        line,
        { after: item.after, until: until ?? 0, limit },
        addressed,
    );
    useHeldRoles([...mentions, ...newest].map(({ by }) => by));
    // Reactions and edits after the last message are on screen too, and would otherwise leave the room unread.
    const seen = until === undefined || newer || !hasEnd ? until : line.applied;
    useLayoutEffect(() => {
        if (seen === undefined) return;
        stream.seen.set(item, seen);
        freeze(seen);
    }, [stream, item, seen]);
    if (failure) return <Failed refusal={failure} onRetry={() => void client.timelines.enter(id)} />;
    if (until === undefined || !line.loaded) {
        return (
            <div className={css.waiting}>
                <Loading />
            </div>
        );
    }
    const showEarlier = () => {
        onEarlier();
        if ((line.messages[0]?.seq ?? 0) > item.after) attempt(client.timelines.loadOlder(id));
    };
    const entries = [...newest, ...line.outgoing];
    return (
        <>
            <Messages
                room={room}
                earlier={mentions}
                gap={hasEarlier && <More label={text("inbox.earlier")} onClick={showEarlier} />}
                entries={entries}
            />
            {!entries.length && !mentions.length && !hasEarlier && (
                <p className={css.nothing}>{text("inbox.nothing")}</p>
            )}
            {newer > 0 && <More label={text("inbox.newer", { count: newer })} onClick={() => freeze(line.applied)} />}
        </>
    );
}

function More({ label, onClick }: { label: string; onClick: () => void }) {
    return (
        <button type="button" className={css.more} onClick={onClick}>
            {label}
        </button>
    );
}

/** Follows the room's end. Returns whether the subscription has been answered, which makes the known head current. */
function useOpenRoom({ id }: RoomEntry): boolean {
    const access = useAccess(id);
    const [before] = useState(access);
    useEffect(() => {
        const close = client.timelines.open(id);
        if (client.timelines.get(id).moreAfter) {
            attempt(client.timelines.loadNewest(id));
        }
        return close;
    }, [id]);
    return access !== before;
}
