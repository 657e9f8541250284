import type { RoomId, ThreadSummary as Summary } from "@hubbub/sdk";
import { ChevronRight, MessagesSquare } from "lucide-react";
import { Link } from "wouter";
import { focusComposer } from "@/lib/focus-composer.ts";
import { useThreadMentions } from "@/lib/listed-rooms.ts";
import { routes } from "@/lib/routes.ts";
import { soon } from "@/lib/soon.ts";
import { text } from "@/lib/text/core.ts";
import { Boundary } from "@/ui/boundary.tsx";
import css from "./thread-summary.module.css";

const LastReply = soon(() => import("./last-reply.tsx"));

/** A thread's number of replies and the time of the last one. */
export function ThreadSummary({ room, thread }: { room: RoomId; thread: Summary }) {
    const mentions = useThreadMentions(thread.room);
    if (!thread.replies) return null;
    return (
        <Link
            href={routes.thread(room, thread.room)}
            className={css.summary ?? ""}
            onClick={() => focusComposer(thread.room)}
        >
            <MessagesSquare size={16} aria-hidden="true" />
            <b>{text("messages.replies", { count: thread.replies })}</b>
            {mentions > 0 && <span className={css.badge}>{text("rooms.mentions", { count: mentions })}</span>}
            {thread.last_ts && (
                <Boundary instead={null}>
                    <LastReply ts={thread.last_ts} />
                </Boundary>
            )}
            <ChevronRight size={16} className={css.arrow ?? ""} aria-hidden="true" />
        </Link>
    );
}
