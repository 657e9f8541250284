/** The stream of unread rooms, with a command bar for touch that also shows the shortcuts. */

import { isUnread } from "@hubbub/sdk";
import { ArrowDown, Check, CheckCheck, Reply, Undo2 } from "lucide-react";
import { type ComponentType, type ReactNode, type RefObject, useLayoutEffect, useRef } from "react";
import { Link } from "wouter";
import { useRooms } from "@/lib/client.ts";
import { routes } from "@/lib/routes.ts";
import { text } from "@/lib/text/text.ts";
import { Button } from "@/ui/button.tsx";
import { Loading } from "@/ui/states.tsx";
import { startReply, takesReplies, useStreamKeys } from "./commands.ts";
import type { MessagesProps } from "./item-messages.tsx";
import type { Stream, StreamState } from "./stream.ts";
import { StreamItem } from "./stream-item.tsx";
import css from "./unread-stream.module.css";
import { useStream } from "./use-stream.ts";

/** Items drawn beyond the current one, which is more than any screen holds. */
const DRAWN_AHEAD = 30;
/** The next item becomes current when only this much of the current one is visible. Less than any item's height. */
const LEFT_PX = 64;
/** The arrow keys must be able to pass through this tab, and a button of the bar may be pressed again. */
const KEEPS_FOCUS = "header :checked:focus-visible, footer :enabled:focus-visible, [popover] *, [data-reply] *";

export function UnreadStream({ Messages }: { Messages: ComponentType<MessagesProps> }) {
    const { stream, state, mentionsFor, isLoading } = useStream();
    const { items, current, replying, steps } = state;
    const scroller = useRef<HTMLDivElement>(null);
    const onScroll = usePosition(scroller, stream, state, isLoading);
    useStreamKeys(stream);
    if (isLoading) return <Loading />;
    const drawn = current ? items.slice(0, items.indexOf(current) + DRAWN_AHEAD) : items;
    return (
        <>
            <div ref={scroller} className={css.stream} data-region="messages" onScroll={onScroll}>
                {drawn.map((item) => (
                    <StreamItem
                        key={item.key}
                        stream={stream}
                        item={item}
                        isCurrent={item === current}
                        isReplying={item === replying}
                        mentions={mentionsFor(item)}
                        Messages={Messages}
                    />
                ))}
                {drawn.length === items.length && <End left={items.length} onRestart={() => stream.goTo(0)} />}
            </div>
            {items.length + steps.length > 0 && (
                <footer className={css.bar}>
                    <div className={css.summary}>
                        <p role="status">{text("inbox.left", { count: items.length })}</p>
                        {items.length > 1 && (
                            <Button kind="quiet" onClick={() => stream.markAllRead()}>
                                {text("rooms.markRead")}
                            </Button>
                        )}
                    </div>
                    <Command
                        letter="Z"
                        label={text("inbox.undo")}
                        icon={<Undo2 size={18} />}
                        disabled={!steps.length}
                        onClick={() => stream.undo()}
                    />
                    <Command
                        letter="R"
                        label={text("messages.reply")}
                        icon={<Reply size={18} className="pointing" />}
                        disabled={!takesReplies(current)}
                        onClick={() => startReply(stream)}
                    />
                    <Command
                        letter="J"
                        label={text("inbox.skip")}
                        icon={<ArrowDown size={18} />}
                        disabled={!current}
                        onClick={() => stream.skip(1)}
                    />
                    <Command
                        letter="E"
                        label={text("inbox.markCurrent")}
                        icon={<Check size={18} />}
                        kind="primary"
                        disabled={!current}
                        onClick={() => stream.markRead()}
                    />
                </footer>
            )}
        </>
    );
}

interface CommandProps {
    letter: string;
    label: string;
    icon: ReactNode;
    kind?: "primary";
    disabled: boolean;
    onClick: () => void;
}

function Command({ letter, label, icon, ...button }: CommandProps) {
    return (
        <Button kind="quiet" aria-keyshortcuts={letter} {...button}>
            {icon}
            {label}
            <span className={css.key} aria-hidden="true">
                {letter}
            </span>
        </Button>
    );
}

function End({ left, onRestart }: { left: number; onRestart: () => void }) {
    // Message requests have no badge, so they are announced here.
    const requests = [...useRooms().values()].filter((room) => room.request === "open" && isUnread(room));
    const [request] = requests;
    const title = text(left ? "inbox.end" : "inbox.done");
    return (
        <section className={css.end} tabIndex={-1} aria-label={title} data-done={!left || undefined}>
            {!left && <CheckCheck size={64} />}
            <h2>{title}</h2>
            {left ? <Button onClick={onRestart}>{text("inbox.restart")}</Button> : <p>{text("inbox.doneNote")}</p>}
            {request && (
                <Link href={routes.room(request.id)}>{text("requests.waiting", { count: requests.length })}</Link>
            )}
        </section>
    );
}

/** Brings the current item to the top after a command. The returned scroll handler does the reverse. */
function usePosition(
    scroller: RefObject<HTMLElement | null>,
    stream: Stream,
    { move }: StreamState,
    isLoading: boolean,
): () => void {
    /** Where the last command left the stream, to tell its scroll event from the reader's. */
    const placedAt = useRef<number | null>(null);
    useLayoutEffect(() => {
        const list = scroller.current;
        const item = list?.querySelector(":scope > [aria-current]") ?? list?.lastElementChild;
        if (!list || !(item instanceof HTMLElement)) return;
        if (!move.keepsScroll || item.offsetTop < list.scrollTop) item.scrollIntoView({ block: "start" });
        placedAt.current = list.scrollTop;
        if (!document.activeElement?.matches(KEEPS_FOCUS)) item.focus({ preventScroll: true });
    }, [move, isLoading]);
    return () => {
        const list = scroller.current;
        if (!list || list.scrollTop === placedAt.current || document.activeElement?.closest("[data-reply]")) return;
        placedAt.current = null;
        const edge = list.getBoundingClientRect().top + LEFT_PX;
        const index = [...list.children].findIndex((item) => item.getBoundingClientRect().bottom > edge);
        stream.select(stream.state.get().items[index] ?? null);
    };
}
