import type { Message, Room, RoomId } from "@hubbub/sdk";
import { useEffect, useRef } from "react";
import { useMe } from "@/lib/client.ts";
import { useEditing } from "@/lib/editing.ts";
import { shortDateOf } from "@/lib/format.ts";
import { jumpers } from "@/lib/jump.ts";
import { text } from "@/lib/text/text.ts";
import { ThreadLabels } from "@/parts/lists/thread-labels.tsx";
import { EmojiText } from "@/parts/markdown/emoji-text.tsx";
import { AcceptedAnswer } from "./answer.tsx";
import { type Entry, timeOfEntry } from "./entries.ts";
import { MessageRow } from "./message-row.tsx";
import css from "./post-page.module.css";
import { useReplyCount } from "./use-open-thread.ts";

interface QuestionProps {
    thread: RoomId;
    title: string;
    /** Missing while offline. */
    details: Room | undefined;
    question: Message | null | undefined;
    answer: Message | null | undefined;
    onTitleHidden: (isHidden: boolean) => void;
}

/** The header above a post's replies. */
export function Question({ thread, title, details, question, answer, onTitleHidden }: QuestionProps) {
    const me = useMe()?.id ?? "";
    const heading = useRef<HTMLHeadingElement>(null);
    const { room: forum = "", seq } = question ?? {};
    const isEditing = useEditing(forum) === seq;
    const count = useReplyCount(thread, question);
    useEffect(() => {
        const observer = new IntersectionObserver((entries) => onTitleHidden(!entries.at(-1)?.isIntersecting));
        if (heading.current) observer.observe(heading.current);
        return () => observer.disconnect();
    }, [onTitleHidden]);
    // The question is the only message of the forum on screen, so jumps to it end here.
    useEffect(() => {
        const jump = (to: { seq: number }) => {
            if (to.seq === seq) heading.current?.scrollIntoView({ block: "nearest" });
            return to.seq === seq;
        };
        jumpers.set(forum, jump);
        return () => {
            if (jumpers.get(forum) === jump) jumpers.delete(forum);
        };
    }, [forum, seq]);
    return (
        <>
            <div className={css.title}>
                <h1 ref={heading} dir="auto">
                    <EmojiText text={title} />
                </h1>
                <p>
                    {details && <ThreadLabels room={details} />}
                    {question && <span>{text("forum.posted", { date: shortDateOf(timeOfEntry(question)) })}</span>}
                    {question === null && <span>{text("messages.quoteGone")}</span>}
                </p>
            </div>
            {question && (
                <MessageRow room={forum} me={me} entry={question as Entry} isEditing={isEditing} isFirst isInThread />
            )}
            {answer && !answer.deleted && <AcceptedAnswer message={answer} />}
            <h2 className={css.count}>{count}</h2>
        </>
    );
}
