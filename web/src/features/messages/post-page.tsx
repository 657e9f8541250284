import { acceptAnswer, isUnread, type Room, type RoomId, type Seq, updateRoom } from "@hubbub/sdk";
import { ChevronLeft, CircleCheck, RotateCcw } from "lucide-react";
import { type ReactNode, useEffect, useState, useSyncExternalStore } from "react";
import { goUp } from "@/lib/back-navigation.ts";
import { client, useMe } from "@/lib/client.ts";
import { usePermissions } from "@/lib/permissions.ts";
import { roomMarks } from "@/lib/room-marks.ts";
import { text } from "@/lib/text/text.ts";
import { Composer } from "@/parts/composer/composer.tsx";
import ComposerTools from "@/parts/composer/composer-tools.tsx";
import { EmojiText } from "@/parts/markdown/emoji-text.tsx";
import { attempt } from "@/ui/attempt.ts";
import { Button } from "@/ui/button.tsx";
import { Failed, Loading } from "@/ui/states.tsx";
import { AnswerMark } from "./answer.tsx";
import { MessageList } from "./message-list.tsx";
import { OpenPost, type Post } from "./open-post.ts";
import css from "./post-page.module.css";
import { Question } from "./question.tsx";
import { ThreadActions } from "./thread-actions.tsx";
import { TypingLine } from "./typing-line.tsx";
import { useMessage } from "./use-message.ts";
import { useMovedThread } from "./use-moved-thread.ts";
import { useOpenThread } from "./use-open-thread.ts";

interface PostPageProps {
    forum: RoomId;
    thread: RoomId;
    /** The reply that the URL names. */
    target: Seq | null;
    /** The URL of the list of posts. */
    back: string;
}

/** A forum's post: its title, the question, the accepted answer, all replies and a composer. */
export function PostPage({ forum, thread, target, back }: PostPageProps) {
    const { details, parent, title, refusal, retry } = useOpenThread(thread);
    const room = details.value;
    const question = useMessage(forum, parent?.seq);
    useMovedThread(thread, question, target);
    const answer = useMessage(thread, room?.answer);
    const [may, me] = [usePermissions({ room: thread }), useMe()?.id];
    const [isTitleHidden, setTitleHidden] = useState(false);
    const isAsker = !!me && (question?.by ?? room?.first_by) === me;
    const mayMark = !!room && (may("manageThreads") || (isAsker && may("send")));
    const save = (change: Promise<Room>) => attempt(change.then((changed) => details.change(() => changed)));
    const accept = (seq: Seq | null) => save(acceptAnswer(client.api, thread, seq));
    const toggleSolved = () =>
        room?.answer ? accept(null) : save(updateRoom(client.api, thread, { solved: !room?.solved }));
    const post: Post = {
        forum,
        answer: room?.answer,
        awaitsReader: isAsker && !room?.solved,
        accept: mayMark ? accept : null,
    };
    const isTopLoaded =
        !!(room ?? details.refusal) && question !== undefined && (!room?.answer || answer !== undefined);
    return (
        <section
            className={css.post}
            aria-label={title}
            onKeyDown={(event) => {
                // Dialogs and menus close themselves.
                const isCovered = (event.target as Element).closest("dialog, [popover]");
                if (event.key !== "Escape" || event.defaultPrevented || isCovered) return;
                event.preventDefault();
                goUp(back);
            }}
        >
            <header className={css.bar} data-titled={isTitleHidden || undefined}>
                <Button kind="quiet" aria-label={text("forum.back")} onClick={() => goUp(back)}>
                    <ChevronLeft size={18} className="pointing" />
                    <span>{text("forum.back")}</span>
                </Button>
                <p dir="auto" aria-hidden="true">
                    {isTitleHidden && <EmojiText text={title} />}
                </p>
                {mayMark && (
                    <Button
                        kind="quiet"
                        aria-label={text(room.solved ? "threads.unsolve" : "threads.solve")}
                        onClick={toggleSolved}
                    >
                        {room.solved ? <RotateCcw size={16} /> : <CircleCheck size={16} />}
                        <span>{text(room.solved ? "threads.unsolve" : "threads.solve")}</span>
                    </Button>
                )}
                {!refusal && <ThreadActions thread={thread} details={details} first={question} mayTag={mayMark} />}
            </header>
            {refusal ? (
                <Failed refusal={refusal} onRetry={retry} />
            ) : (
                <OpenPost value={post}>
                    <Replies thread={thread} target={target} isTopLoaded={isTopLoaded}>
                        <Question
                            thread={thread}
                            title={title}
                            details={room}
                            question={question}
                            answer={answer}
                            onTitleHidden={setTitleHidden}
                        />
                    </Replies>
                    <Composer room={thread} label={text("forum.reply")} Tools={ComposerTools} />
                    <TypingLine room={thread} />
                </OpenPost>
            )}
        </section>
    );
}

interface RepliesProps extends Pick<PostPageProps, "thread" | "target"> {
    /** The list waits for the content above it, which would otherwise push the title out of view. */
    isTopLoaded: boolean;
    children: ReactNode;
}

/** A post is read from its top, unless the URL names a reply or the reader comes back for new ones. */
function Replies({ thread, target, isTopLoaded, children }: RepliesProps) {
    const timeline = client.state.timelines.of(thread);
    const isLoaded = useSyncExternalStore(timeline.subscribe, () => timeline.get().loaded) && isTopLoaded;
    const [opensAtTop, setOpensAtTop] = useState<boolean | null>(null);
    useEffect(() => {
        if (!isLoaded || opensAtTop !== null) return;
        const entry = client.state.rooms.get().get(thread);
        const isReturning = (entry && entry.read > 0 && isUnread(entry)) || roomMarks.get()[thread]?.unread_from;
        if (target !== null || isReturning) setOpensAtTop(false);
        else if (!timeline.get().moreBefore) setOpensAtTop(true);
        else
            client.timelines.loadAround(thread, 1).then(
                () => setOpensAtTop(true),
                () => setOpensAtTop(false),
            );
    }, [isLoaded]);
    if (opensAtTop === null) return <Loading />;
    return <MessageList room={thread} target={target} start={children} post={{ opensAtTop, Footer: AnswerMark }} />;
}
