import { type Attachment, isUnread, type ListedThread, type Message } from "@hubbub/sdk";
import { MessageSquare } from "lucide-react";
import { useSyncExternalStore } from "react";
import { Link } from "wouter";
import { agoOf } from "@/lib/ago.ts";
import { blockedPeople } from "@/lib/blocked.ts";
import { client, SourceRoom, useValue } from "@/lib/client.ts";
import { momentOf } from "@/lib/format.ts";
import { routes } from "@/lib/routes.ts";
import { text } from "@/lib/text/text.ts";
import { wordsOf } from "@/parts/files/kind.ts";
import { useFileUrl } from "@/parts/files/use-file-url.ts";
import { EmojiText } from "@/parts/markdown/emoji-text.tsx";
import { excerptOf } from "@/parts/markdown/excerpt.ts";
import { PersonAvatar } from "@/parts/person/person-avatar.tsx";
import { AuthorName } from "@/parts/roles/author-name.tsx";
import { useRoomName } from "@/parts/room/room-name.ts";
import css from "./thread-card.module.css";
import { ThreadLabels } from "./thread-labels.tsx";

const EXCERPT_MAX = 240;
/** The server caps its count at this. */
const NEW_REPLIES_MAX = 99;

interface ThreadCardProps {
    thread: ListedThread;
    /** Names the room that it is in. */
    showsRoom?: boolean;
    /** It is shown beside the list. */
    isOpen?: boolean;
    /** It was posted since the reader's last visit. */
    isNew?: boolean;
}

/** A thread or a forum's post in a list. */
export function ThreadCard({ thread, showsRoom, isOpen, isNew }: ThreadCardProps) {
    const { room, message, last_reply: reply, read } = thread;
    const parent = room.parent?.room ?? "";
    const parentName = useRoomName(parent);
    const blocked = useValue(blockedPeople);
    const count = useNewReplies(thread);
    const news =
        !isOpen &&
        (count
            ? text(count < NEW_REPLIES_MAX ? "threads.new" : "threads.newMany", { count })
            : isNew && text("messages.new"));
    const wordsIn = (one: Message) =>
        blocked.includes(one.by) ? text("blocks.message") : excerptOf(wordsOf(one), EXCERPT_MAX, parent);
    const excerpt = message && wordsIn(message);
    const picture = message && !blocked.includes(message.by) && message.files.find(isPicture);
    const replies = message?.thread?.replies ?? 0;
    // A followed thread opens at its first unread reply by itself.
    const target = news && count && !thread.following ? read + 1 : null;
    return (
        <li className={css.card} data-unread={news ? true : undefined}>
            <SourceRoom value={parent}>
                <div className={css.body}>
                    <div>
                        <p className={css.byline}>
                            {message && <PersonAvatar id={message.by} size={24} />}
                            {message && (
                                <b>
                                    <AuthorName id={message.by} />
                                </b>
                            )}
                            {showsRoom && <bdi>{parentName}</bdi>}
                            {message && <Ago message={message} />}
                            {news && (
                                <span className={css.news} data-followed={thread.following || undefined}>
                                    {news}
                                </span>
                            )}
                        </p>
                        <Link
                            href={routes.thread(parent, room.id, target)}
                            className={css.title ?? ""}
                            data-thread-card={room.id}
                            aria-current={isOpen ? "page" : undefined}
                        >
                            <bdi>
                                <EmojiText text={room.name} />
                            </bdi>
                            {news && <span className="visually-hidden">, {text("rooms.unread")}</span>}
                        </Link>
                        {excerpt && excerpt !== room.name && (
                            <p className={css.excerpt} dir="auto">
                                <EmojiText text={excerpt} />
                            </p>
                        )}
                    </div>
                    {picture && <Thumbnail file={picture} />}
                </div>
                <div className={css.foot}>
                    <p className={css.labels}>
                        <ThreadLabels room={room} />
                        <span className={css.count}>
                            <MessageSquare size={14} />
                            {replies ? text("messages.replies", { count: replies }) : text("messages.noReplies")}
                        </span>
                    </p>
                    {reply && (
                        <p className={css.reply}>
                            <span className="visually-hidden">{text("threads.lastReply")}</span>
                            <PersonAvatar id={reply.by} size={16} />
                            <span className={css.words}>
                                <b>
                                    <AuthorName id={reply.by} />
                                </b>{" "}
                                <bdi>
                                    <EmojiText text={wordsIn(reply)} />
                                </bdi>
                            </span>
                            <Ago message={reply} />
                        </p>
                    )}
                </div>
            </SourceRoom>
        </li>
    );
}

/** Unread replies count only in a thread that the reader follows or has opened; else a newcomer would see them on all. */
function useNewReplies({ room, following, read, unread, new_replies, last_reply }: ListedThread): number {
    const { rooms } = client.state;
    // The thread may have been read since the list was loaded.
    const isRead = useSyncExternalStore(rooms.subscribe, () => {
        const known = rooms.get().get(room.id);
        return following && !!known && !isUnread(known) && known.read >= (last_reply?.seq ?? 0);
    });
    if (isRead || !(following || read > 0)) return 0;
    // A node of the previous release sends neither the count nor the reply.
    return new_replies ?? Number(following && unread && !last_reply);
}

function Ago({ message }: { message: Message }) {
    const ts = message.imported?.ts ?? message.moved?.ts ?? message.ts;
    // The server's clock is only estimated, and a message is never in the future.
    return (
        <time dateTime={ts} title={momentOf(ts)}>
            {agoOf(ts, Math.max(client.serverNow(), Date.parse(ts)))}
        </time>
    );
}

const isPicture = ({ width, state = "ready" }: Attachment): boolean => !!width && state === "ready";

function Thumbnail({ file }: { file: Attachment }) {
    const { src, hasFailed, onError } = useFileUrl(file.id, file.animated ? "still" : "small");
    if (hasFailed) return null;
    return (
        <img className={css.picture} src={src} alt={file.description ?? file.name} loading="lazy" onError={onError} />
    );
}
