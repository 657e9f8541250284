/** The inbox's tabs other than the unread stream. */

import {
    listFollowedThreads,
    listMentions,
    listSaved,
    listScheduled,
    type ScheduledMessage,
    unsaveMessage,
    unscheduleMessage,
} from "@hubbub/sdk";
import { AlarmClock, Pencil, Trash2, X } from "lucide-react";
import { Link } from "wouter";
import { agoOf } from "@/lib/ago.ts";
import { client, SourceRoom } from "@/lib/client.ts";
import { shortMomentOf } from "@/lib/format.ts";
import { changes, useReload } from "@/lib/on-change.ts";
import { routes } from "@/lib/routes.ts";
import { text } from "@/lib/text/text.ts";
import { usePaged } from "@/lib/use-paged.ts";
import { knownNames } from "@/parts/composer/known-names.ts";
import { toShown } from "@/parts/composer/names.ts";
import { CardList } from "@/parts/lists/card-list.tsx";
import css from "@/parts/lists/lists.module.css";
import { ThreadCard } from "@/parts/lists/thread-card.tsx";
import { Markdown } from "@/parts/markdown/markdown.tsx";
import { openDialog } from "@/parts/room/open-dialog.ts";
import { useRoomName } from "@/parts/room/room-name.ts";
import { attempt } from "@/ui/attempt.ts";
import { IconButton } from "@/ui/button.tsx";
import { MessageCard } from "./message-card.tsx";
import { bringsMentions } from "./use-stream.ts";

export function Mentions() {
    const list = usePaged("mentions", (cursor) => listMentions(client.api, cursor));
    useReload((push) => push.ev === "read" || bringsMentions(push), list.reload);
    return (
        <CardList list={list} none={text("inbox.noMentions")}>
            {({ message, reason, ts, unread, room_name, parent }) => (
                <MessageCard
                    key={`${message.room} ${message.seq}`}
                    room={message.room}
                    message={message}
                    place={room_name}
                    parent={parent?.room}
                    isUnread={unread}
                    note={`${text(reason === "keyword" || reason === "reply" ? `inbox.${reason}` : "inbox.mention")} · ${agoOf(ts)}`}
                />
            )}
        </CardList>
    );
}

export function Threads() {
    const list = usePaged("threads", (cursor) => listFollowedThreads(client.api, cursor));
    useReload((push) => push.ev === "thread" || changes("threads")(push), list.reload);
    return (
        <CardList list={list} none={text("inbox.noThreads")}>
            {(thread) => <ThreadCard key={thread.room.id} thread={thread} showsRoom />}
        </CardList>
    );
}

export function Saved() {
    const list = usePaged("saved", (cursor) => listSaved(client.api, cursor));
    useReload((push) => push.ev === "reminder" || changes("saved")(push), list.reload);
    return (
        <CardList list={list} none={text("inbox.noSaved")}>
            {({ room, seq, message, saved_at, remind_at }) => {
                const isDue = remind_at !== null && Date.parse(remind_at) <= client.serverNow();
                const note = remind_at
                    ? text(isDue ? "saved.reminded" : "saved.reminds", { time: shortMomentOf(remind_at) })
                    : agoOf(saved_at);
                return (
                    <MessageCard key={`${room} ${seq}`} room={room} message={message} note={note} isUnread={isDue}>
                        {message && (
                            <IconButton
                                label={text("saved.remind")}
                                icon={<AlarmClock size={16} />}
                                onClick={() => openDialog({ kind: "remind", room, seq })}
                            />
                        )}
                        <IconButton
                            label={text("saved.remove")}
                            icon={<X size={16} />}
                            onClick={() => attempt(unsaveMessage(client.api, room, seq).then(list.reload))}
                        />
                    </MessageCard>
                );
            }}
        </CardList>
    );
}

export function Scheduled() {
    const list = usePaged("scheduled", (cursor) => listScheduled(client.api, cursor));
    useReload(changes("scheduled"), list.reload);
    return (
        <CardList list={list} none={text("inbox.noScheduled")}>
            {(scheduled) => <ScheduledCard key={scheduled.key} scheduled={scheduled} onDeleted={list.reload} />}
        </CardList>
    );
}

function ScheduledCard({ scheduled, onDeleted }: { scheduled: ScheduledMessage; onDeleted: () => void }) {
    const { key, room, send_at, failure } = scheduled;
    const edit = () =>
        openDialog({ kind: "schedule", room, text: toShown(scheduled.text, knownNames(room)), scheduled });
    return (
        <li className={css.card}>
            <div>
                <Link href={routes.room(room)} className={css.title ?? ""}>
                    <bdi>{useRoomName(room) || text("messages.someRoom")}</bdi>
                </Link>
                <p className={css.excerpt} dir="auto">
                    <SourceRoom value={room}>
                        <Markdown text={scheduled.text} inline />
                    </SourceRoom>
                </p>
                <p className={failure ? css.failure : css.meta}>
                    {failure
                        ? text("scheduled.failed", { reason: failure })
                        : text("scheduled.for", { time: shortMomentOf(send_at) })}
                </p>
            </div>
            <IconButton label={text("messages.edit")} icon={<Pencil size={16} />} onClick={edit} />
            <IconButton
                label={text("messages.delete")}
                icon={<Trash2 size={16} />}
                onClick={() => attempt(unscheduleMessage(client.api, key).then(() => onDeleted()))}
            />
        </li>
    );
}
