/** Jumps to a message from a quote, a pin or a search result. */

import type { RoomId, Seq } from "@hubbub/sdk";
import { navigate } from "wouter/use-browser-location";
import { routes } from "./routes.ts";

export interface Jump {
    seq: Seq;
    /** `start` for a date or the first unread message; `center` for a single message, which is also highlighted. */
    align: "start" | "center";
}

/** The jump handlers of mounted lists, by room. Each returns whether it could jump. */
export const jumpers = new Map<RoomId, (jump: Jump) => boolean>();

/** Scrolls to a message, opening its room if necessary. */
export function jumpTo(room: RoomId, seq: Seq, align: Jump["align"] = "center"): void {
    if (!jumpers.get(room)?.({ seq, align })) navigate(routes.message(room, seq));
}
