import type { RoomId, Seq, Timeline, UserId } from "@hubbub/sdk";
import type { RefObject } from "react";
import type { AutoScroll } from "./auto-scroll.ts";
import type { Entry } from "./entries.ts";
import type { RowFooter } from "./message-row.tsx";
import type { RowWindow } from "./row-window.ts";
import type { Unread } from "./use-unread.ts";

/** Options for the list of replies to a forum post. */
export interface PostOptions {
    /** Opens at the question, instead of the newest or the first unread reply. */
    opensAtTop: boolean;
    Footer: RowFooter;
}

/** The state that the hooks and components of one message list share. */
export interface ListState {
    room: RoomId;
    /** The message that the URL names. */
    target: Seq | null;
    line: Timeline;
    entries: readonly Entry[];
    me: UserId;
    scroller: RefObject<HTMLElement | null>;
    rows: RowWindow;
    autoScroll: AutoScroll;
    unread: Unread;
    post: PostOptions | undefined;
}
