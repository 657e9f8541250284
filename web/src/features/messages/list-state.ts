import type { RoomId, Seq, Timeline, UserId } from "@hubbub/sdk";
import type { RefObject } from "react";
import type { Entry } from "./entries.ts";
import type { Latch } from "./latch.ts";
import type { RowWindow } from "./row-window.ts";
import type { Unread } from "./use-unread.ts";

/** The state that the hooks and components of one message list share. */
export interface ListState {
    room: RoomId;
    /** The message that the address names. */
    target: Seq | null;
    line: Timeline;
    entries: readonly Entry[];
    me: UserId;
    scroller: RefObject<HTMLElement | null>;
    rows: RowWindow;
    latch: Latch;
    unread: Unread;
}
