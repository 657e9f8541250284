import type { Outgoing, RoomId, TimelineMessage, UserId } from "@hubbub/sdk";
import { Pin } from "lucide-react";
import { type ComponentType, lazy, memo, type ReactNode, useState } from "react";
import { blockedPeople } from "@/lib/blocked.ts";
import { client, useUser, useValue } from "@/lib/client.ts";
import { stopEditing } from "@/lib/editing.ts";
import { focusComposer } from "@/lib/focus-composer.ts";
import { momentOf, timeOf } from "@/lib/format.ts";
import { text } from "@/lib/text/core.ts";
import { Attachments } from "@/parts/files/attachments.tsx";
import { Markdown } from "@/parts/markdown/markdown.tsx";
import { NameMarks } from "@/parts/person/name-marks.tsx";
import { Name } from "@/parts/person/person-name.tsx";
import { showPerson } from "@/parts/person/show-person.ts";
import { useNameColour } from "@/parts/roles/name-colours.ts";
import { Avatar } from "@/ui/avatar.tsx";
import { Boundary } from "@/ui/boundary.tsx";
import { openedTool } from "./actions.ts";
import { BlockedNote } from "./blocked-note.tsx";
import { type Entry, isMessage, isQuiet, keyOf, timeOfEntry } from "./entries.ts";
import { ForwardedFrom } from "./forwarded-from.tsx";
import { LinkPreviews } from "./link-previews.tsx";
import css from "./message-row.module.css";
import { OutgoingNote } from "./outgoing-note.tsx";
import { Quote } from "./quote.tsx";
import { Reactions } from "./reactions.tsx";
import { Separator } from "./separator.tsx";
import { ThreadSummary } from "./thread-summary.tsx";

const Poll = lazy(() => import("./poll.tsx"));
const MovedFrom = lazy(() => import("./moved-from.tsx"));
const SelectBox = lazy(() => import("./select-box.tsx"));
const MessageEditor = lazy(() => import("@/parts/composer/message-editor.tsx"));

export type RowFooter = ComponentType<{ message: TimelineMessage }> | undefined;

interface MessageRowProps {
    room: RoomId;
    me: UserId;
    entry: Entry;
    /** Shows the author's name and avatar. Other rows continue the group above them. */
    isFirst: boolean;
    /** The room's notices that precede this message. */
    notices?: ReactNode;
    isFirstOfDay?: boolean;
    isFirstUnread?: boolean;
    isFlashed?: boolean;
    isEditing?: boolean;
    isSelectable?: boolean;
    Footer?: RowFooter;
    /** The message is shown above its own thread, so it needs no link to it. */
    isInThread?: boolean;
}

/** A message, sent or still outgoing. It is redrawn only when its props change. */
export const MessageRow = memo(function MessageRow(props: MessageRowProps) {
    const { room, me, entry, isFirst, isFirstOfDay = false, isFirstUnread = false, isFlashed } = props;
    const message = isMessage(entry) ? entry : null;
    const by = message?.by ?? me;
    const user = useUser(by);
    const name = user?.display;
    const color = useNameColour(by);
    const ts = timeOfEntry(entry);
    const replyTo = isMessage(entry) ? entry.reply_to : entry.replyTo;
    const time = timeOf(ts);
    return (
        <>
            {props.notices}
            {(isFirstOfDay || isFirstUnread) && (
                <Separator room={room} seq={message?.seq ?? 0} ts={ts} isDay={isFirstOfDay} isNew={isFirstUnread} />
            )}
            <article
                className={css.row}
                tabIndex={-1}
                aria-label={`${name ?? text("common.someone")}, ${time}`}
                data-room={room}
                data-key={keyOf(entry, me)}
                data-seq={message?.seq}
                data-quiet={isQuiet(entry) || undefined}
                data-first={isFirst || undefined}
                data-mention={(message && isAbout(message, me)) || undefined}
                data-flashed={isFlashed || undefined}
                data-state={isMessage(entry) ? undefined : entry.state}
            >
                {replyTo && <Quote room={room} seq={replyTo} />}
                {isFirst ? (
                    <AuthorPicture id={by} name={name} room={room} />
                ) : (
                    <time className={css.gutter} dateTime={ts} aria-hidden="true">
                        {time}
                    </time>
                )}
                <div className={css.body}>
                    {isFirst && (
                        <header className={css.header}>
                            <button
                                type="button"
                                style={{ color }}
                                title={user ? `@${user.name}` : undefined}
                                onClick={({ currentTarget }) => showPerson(by, currentTarget, room)}
                            >
                                <Name name={name} />
                            </button>
                            <NameMarks id={by} />
                            {user?.bot && <small>Bot</small>}
                            {user?.imported && <small>{text("people.imported")}</small>}
                            <time dateTime={ts}>{time}</time>
                            {message?.pinned && <Pinned />}
                            {message?.moved && (
                                <Boundary instead={null}>
                                    <MovedFrom moved={message.moved} />
                                </Boundary>
                            )}
                        </header>
                    )}
                    {message ? (
                        <Content {...props} message={message} />
                    ) : (
                        <Draft room={room} outgoing={entry as Outgoing} />
                    )}
                    {message && props.Footer && <props.Footer message={message} />}
                </div>
                {message && props.isSelectable && (
                    <Boundary instead={null}>
                        <SelectBox message={message} />
                    </Boundary>
                )}
            </article>
        </>
    );
});

const isAbout = ({ mentions, by }: TimelineMessage, me: UserId): boolean =>
    by !== me && (mentions.everyone || mentions.users.includes(me));

/** Shows presence if it is known: the list only watches the most recent authors. */
function AuthorPicture({ id, name = "", room }: { id: UserId; name: string | undefined; room: RoomId }) {
    const status = useValue(client.state.presence.of(id))?.status;
    return (
        <button
            type="button"
            className={css.picture}
            tabIndex={-1}
            aria-hidden="true"
            onClick={({ currentTarget }) => showPerson(id, currentTarget, room)}
        >
            <Avatar id={id} name={name} status={status === "offline" ? undefined : status} />
        </button>
    );
}

function Content({ room, message, isFirst, isEditing, isInThread }: MessageRowProps & { message: TimelineMessage }) {
    const { seq, deleted, edited_at, pinned, reactions, thread } = message;
    const isBlocked = useValue(blockedPeople).includes(message.by);
    const [isShown, setShown] = useState(false);
    if (isBlocked && !isShown && !deleted) {
        return <BlockedNote onShow={() => setShown(true)} />;
    }
    const close = (end?: "delete" | "saved") => {
        stopEditing(room, seq);
        if (end === "delete") openedTool.set({ kind: end, room, seq });
        else if (!end) focusComposer(room);
    };
    const words = !deleted && !isEditing && (
        <Words text={message.text} end={edited_at && <Edited message={message} />} />
    );
    return (
        <>
            {pinned && !isFirst && <Pinned />}
            {deleted && <p className={css.deleted}>{text("messages.deleted")}</p>}
            {!deleted && isEditing && (
                <Boundary instead={<Markdown text={message.text} />} onFail={close}>
                    <MessageEditor
                        room={room}
                        seq={seq}
                        text={message.text}
                        mayBeEmpty={message.files.length > 0}
                        onDone={close}
                    />
                </Boundary>
            )}
            {!deleted && message.forwarded && <ForwardedFrom message={message} from={message.forwarded} />}
            {!message.poll && words}
            {message.text.includes("://") && <LinkPreviews message={message} />}
            {message.files.length > 0 && <Attachments room={room} files={message.files} />}
            {!deleted && !!message.files_removed && <p className={css.deleted}>{text("messages.fileRemoved")}</p>}
            {!deleted && message.poll && (
                <Boundary instead={words}>
                    <Poll message={message} poll={message.poll}>
                        {words}
                    </Poll>
                </Boundary>
            )}
            {reactions.length > 0 && <Reactions message={message} />}
            {thread && !isInThread && <ThreadSummary room={room} thread={thread} />}
        </>
    );
}

function Words({ text, end }: { text: string; end?: ReactNode }) {
    return (
        <div className={css.text}>
            <Markdown text={text} end={end} />
        </div>
    );
}

function Pinned() {
    return (
        <span className={css.pinned}>
            <Pin size={12} aria-hidden="true" />
            {text("messages.pinned")}
        </span>
    );
}

function Edited({ message: { room, seq, edited_at } }: { message: TimelineMessage }) {
    return (
        <>
            {" "}
            <button
                type="button"
                className={css.edited}
                data-tip={momentOf(edited_at ?? "")}
                onClick={() => openedTool.set({ kind: "edits", room, seq })}
            >
                {text("messages.edited")}
            </button>
        </>
    );
}

function Draft({ room, outgoing }: { room: RoomId; outgoing: Outgoing }) {
    return (
        <>
            <Words text={outgoing.text} />
            {outgoing.files && <Attachments room={room} files={outgoing.files} />}
            <OutgoingNote room={room} outgoing={outgoing} />
        </>
    );
}
