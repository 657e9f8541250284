/** Computes how an event changes a user's unread mention count, by the server's rules. Pure. */

import type { Message, RoomEvent, Seq, UserId } from "./types.ts";

/** `before` is the event's target message, if known; `read` is the read marker of `me`. */
export function newMentions(event: RoomEvent, before: Message | undefined, me: UserId, read: Seq): number {
    const names = ({ everyone, users }: Message["mentions"]) => everyone || users.includes(me);
    switch (event.type) {
        case "message.created":
            // An imported or moved message has notified people where it was written.
            return event.by !== me && !event.data.imported && !event.data.moved && names(event.data.mentions) ? 1 : 0;
        case "message.edited":
        case "message.deleted": {
            if (!before || before.by === me) return 0;
            const isNamed = event.type === "message.edited" && names(event.data.mentions);
            if (isNamed === names(before.mentions)) return 0;
            if (isNamed) return 1;
            return before.seq > read && !before.imported && !before.moved ? -1 : 0;
        }
        default:
            return 0;
    }
}
