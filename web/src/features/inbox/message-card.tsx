import type { Message, RoomId } from "@hubbub/sdk";
import { type ReactNode, useEffect } from "react";
import { Link } from "wouter";
import { client, SourceRoom } from "@/lib/client.ts";
import { routes } from "@/lib/routes.ts";
import { text } from "@/lib/text/text.ts";
import { wordsOf } from "@/parts/files/kind.ts";
import css from "@/parts/lists/lists.module.css";
import { EmojiText } from "@/parts/markdown/emoji-text.tsx";
import { excerptOf } from "@/parts/markdown/excerpt.ts";
import { Markdown } from "@/parts/markdown/markdown.tsx";
import { PersonAvatar } from "@/parts/person/person-avatar.tsx";
import { AuthorName } from "@/parts/roles/author-name.tsx";
import { useRoomName } from "@/parts/room/room-name.ts";
import own from "./inbox.module.css";

const EXCERPT_MAX = 300;

interface MessageCardProps {
    room: RoomId;
    /** Null if the reader can no longer see it. */
    message: Message | null;
    /** The name of a room that is not in the room list, such as a thread. */
    place?: string;
    /** A thread's room. */
    parent?: RoomId | undefined;
    note: string;
    isUnread?: boolean;
    children?: ReactNode;
}

/** A message in the inbox, which links to its place. */
export function MessageCard({ room, message, place = "", parent, note, isUnread = false, children }: MessageCardProps) {
    const name = useRoomName(room) || place;
    useEffect(() => message?.mentions.users.forEach((user) => void client.people.need(user)), [message]);
    return (
        <li className={css.card} data-unread={isUnread || undefined}>
            <div>
                {message && !message.deleted ? (
                    <SourceRoom value={parent ?? room}>
                        <Link href={routes.message(room, message.seq)} className={css.title ?? ""}>
                            <span className={own.byline}>
                                <PersonAvatar id={message.by} size={24} />
                                <AuthorName id={message.by} />{" "}
                                <bdi className={own.place}>
                                    <EmojiText text={name} />
                                </bdi>
                            </span>
                            {isUnread && <span className="visually-hidden">, {text("rooms.unread")}</span>}
                        </Link>
                        <p className={css.excerpt} dir="auto">
                            <Markdown
                                text={
                                    message.text.length > EXCERPT_MAX
                                        ? excerptOf(message.text, EXCERPT_MAX, parent ?? room)
                                        : wordsOf(message)
                                }
                                inline
                            />
                        </p>
                    </SourceRoom>
                ) : (
                    <p className={css.excerpt}>{text("saved.gone")}</p>
                )}
                <p className={css.meta}>{note}</p>
            </div>
            {children}
        </li>
    );
}
