import type { RoomId, Seq, Timeline, UserId } from "@hubbub/sdk";
import type { RefObject } from "react";
import type { AutoScroll } from "./auto-scroll.ts";
import type { Entry } from "./entries.ts";
import type { RowWindow } from "./row-window.ts";
import type { Unread } from "./use-unread.ts";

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
}
