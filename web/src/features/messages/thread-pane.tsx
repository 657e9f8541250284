import type { RoomId, Seq } from "@hubbub/sdk";
import { useLayoutEffect, useState } from "react";
import { useMe } from "@/lib/client.ts";
import { routes } from "@/lib/routes.ts";
import { tempField } from "@/lib/temp-field.ts";
import { text } from "@/lib/text/text.ts";
import { Composer } from "@/parts/composer/composer.tsx";
import ComposerTools from "@/parts/composer/composer-tools.tsx";
import { Markdown } from "@/parts/markdown/markdown.tsx";
import { useRoomName } from "@/parts/room/room-name.ts";
import { Pane } from "@/ui/pane.tsx";
import { Failed, Loading } from "@/ui/states.tsx";
import type { Entry } from "./entries.ts";
import { MessageList } from "./message-list.tsx";
import { MessageRow } from "./message-row.tsx";
import { ThreadActions } from "./thread-actions.tsx";
import css from "./thread-pane.module.css";
import { TypingLine } from "./typing-line.tsx";
import { useMessage } from "./use-message.ts";
import { useMovedThread } from "./use-moved-thread.ts";
import { useOpenThread, useReplyCount } from "./use-open-thread.ts";

interface ThreadPaneProps {
    room: RoomId;
    thread: RoomId;
    /** The reply that the URL names. */
    target?: Seq | null;
    /** The URL to go to on closing; defaults to the room. */
    back?: string;
}

/** A thread beside its room: the message it began with, the replies, and a composer. */
export default function ThreadPane({ room, thread, target = null, back = routes.room(room) }: ThreadPaneProps) {
    const { details, parent, title, refusal, retry } = useOpenThread(thread);
    const name = useRoomName(room);
    const first = useMessage(room, parent?.seq);
    useMovedThread(thread, first, target);
    useFocusReturn();
    return (
        <Pane
            title={text("messages.threadTitle")}
            note={
                <>
                    {name}
                    {parent && title && <Title {...parent} title={title} />}
                </>
            }
            back={back}
            actions={!refusal && <ThreadActions thread={thread} details={details} first={first} />}
        >
            {refusal ? (
                <Failed refusal={refusal} onRetry={retry} />
            ) : (
                <MessageList
                    key={thread}
                    room={thread}
                    target={target}
                    start={parent ? <Beginning room={parent.room} seq={parent.seq} thread={thread} /> : <Loading />}
                />
            )}
            <Composer key={`composer ${thread}`} room={thread} label={text("composer.thread")} Tools={ComposerTools} />
            <TypingLine room={thread} />
        </Pane>
    );
}

/** Returns the focus to the opener on closing. `Pane` cannot, because the temporary field had the focus when it mounted. */
function useFocusReturn(): void {
    const [opener] = useState(() => tempField.get()?.opener);
    useLayoutEffect(
        () => () =>
            queueMicrotask(() => {
                if (document.activeElement === document.body) opener?.focus({ preventScroll: true });
            }),
        [opener],
    );
}

/** Older threads are titled with truncated Markdown from their first message. For those, the message is rendered instead. */
function Title({ room, seq, title }: { room: RoomId; seq: Seq; title: string }) {
    const message = useMessage(room, seq);
    if (message === undefined) return null;
    return (
        <>
            {" · "}
            <Markdown text={message?.text.trimStart().startsWith(title) ? message.text : title} inline />
        </>
    );
}

/** The message that the thread is about, and how many replies it has. */
function Beginning({ room, seq, thread }: { room: RoomId; seq: Seq; thread: RoomId }) {
    const me = useMe()?.id ?? "";
    const message = useMessage(room, seq);
    const count = useReplyCount(thread, message);
    return (
        <div className={css.beginning}>
            {message && <MessageRow room={room} me={me} entry={message as Entry} isFirst isInThread />}
            {message === null && <p className={css.gone}>{text("messages.quoteGone")}</p>}
            <p className={css.count}>{count}</p>
        </div>
    );
}
