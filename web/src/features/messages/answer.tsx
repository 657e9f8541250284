/** A post's accepted answer: below the question, and in its own place among the replies. */

import type { Message } from "@hubbub/sdk";
import { ArrowDown, CircleCheck } from "lucide-react";
import { useContext } from "react";
import { blockedPeople } from "@/lib/blocked.ts";
import { useMe, useValue } from "@/lib/client.ts";
import { shortMomentOf } from "@/lib/format.ts";
import { jumpTo } from "@/lib/jump.ts";
import { text } from "@/lib/text/text.ts";
import { Attachments } from "@/parts/files/attachments.tsx";
import { Markdown } from "@/parts/markdown/markdown.tsx";
import { PersonAvatar } from "@/parts/person/person-avatar.tsx";
import { AuthorName } from "@/parts/roles/author-name.tsx";
import css from "./answer.module.css";
import { timeOfEntry } from "./entries.ts";
import { acceptAction, OpenPost } from "./open-post.ts";

export function AcceptedAnswer({ message }: { message: Message }) {
    const { room, seq, by, files } = message;
    const ts = timeOfEntry(message);
    const isBlocked = useValue(blockedPeople).includes(by);
    return (
        <section className={css.answer} aria-label={text("forum.accepted")}>
            <header>
                <h2 className={css.label}>
                    <CircleCheck size={16} />
                    {text("forum.accepted")}
                </h2>
                <button type="button" className={css.action} onClick={() => jumpTo(room, seq)}>
                    {text("forum.inContext")}
                    <ArrowDown size={14} />
                </button>
            </header>
            <p className={css.author}>
                <PersonAvatar id={by} size={24} />
                <b>
                    <AuthorName id={by} />
                </b>
                <time dateTime={ts}>{shortMomentOf(ts)}</time>
            </p>
            {isBlocked ? <p>{text("blocks.message")}</p> : <Markdown text={message.text} />}
            {!isBlocked && files.length > 0 && <Attachments room={room} files={files} />}
        </section>
    );
}

/** Below a reply. Only the asker is offered to accept it here; moderators have that in the message's menu. */
export function AnswerMark({ message }: { message: Message }) {
    const [post, me] = [useContext(OpenPost), useMe()?.id];
    const action = acceptAction(post, message);
    const isAnswer = post?.answer === message.seq;
    if (!isAnswer && !(action && post?.awaitsReader && message.by !== me)) return null;
    return (
        <p className={css.mark}>
            {isAnswer && (
                <span className={css.label}>
                    <CircleCheck size={16} />
                    {text("forum.accepted")}
                </span>
            )}
            {action && (
                <button type="button" className={css.action} onClick={action.run}>
                    {!isAnswer && <CircleCheck size={14} />}
                    {action.label}
                </button>
            )}
        </p>
    );
}
