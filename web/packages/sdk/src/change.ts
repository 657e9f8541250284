/** A change to a message that the server has not confirmed yet. Pure. */

import { withOwnReaction, withoutSelectors } from "./message.ts";
import type { ErrorBody, Refusal } from "./refusal.ts";
import type { Timeline, TimelineMessage } from "./timeline.ts";
import type { RoomEvent, RoomId, Seq, Timestamp, UserId } from "./types.ts";

/** The request as it is sent. */
export type Change = { room: RoomId; seq: Seq } & (
    | { op: "react" | "unreact"; emoji: string }
    | { op: "pin" | "unpin" }
    | { op: "edit"; text: string }
    | { op: "delete"; reason?: string }
);

/** A change that was refused when no caller was waiting for it any more, as after a reload. */
export interface RefusedChange {
    readonly change: Change;
    readonly refusal: Refusal;
}

/** A change as it is stored. */
export interface QueuedChange {
    /** Sorts by time. */
    readonly id: string;
    readonly change: Change;
    /** When its message was sent. After a restore, this tells the message from another with the same seq. */
    readonly ts: Timestamp | undefined;
    readonly restoredAt: string | undefined;
    /** Set by the first attempt. If that reached the server, its event comes after this seq. */
    triedAfter?: Seq;
}

/** A message between tabs: a change is waiting, or has finished. */
export type ChangeNews = { waiting: QueuedChange } | { over: string; why?: ErrorBody | undefined };

const EVENTS = {
    react: "reaction.added",
    unreact: "reaction.removed",
    pin: "message.pinned",
    unpin: "message.unpinned",
    edit: "message.edited",
    delete: "message.deleted",
} as const;

const emojiOf = (about: object) => ("emoji" in about ? withoutSelectors(String(about.emoji)) : "");

/** A change supersedes earlier ones with the same subject. */
export const subjectOf = (change: Change): string =>
    [change.room, change.seq, change.op.replace(/^un/, ""), emojiOf(change)].join(" ");

/** Whether `event` is the result of this change by `me`. */
export function isEventOf(change: Change, { type, by, data }: RoomEvent, me: UserId | undefined): boolean {
    const isAbout = "target" in data && data.target === change.seq;
    return isAbout && by === me && type === EVENTS[change.op] && emojiOf(data) === emojiOf(change);
}

/** `line` with pending reactions and pins applied. The server's version stays in `confirmed`. */
export function withChanges(line: Timeline, changes: readonly QueuedChange[]): Timeline {
    if (!changes.length) return line;
    const messages = line.messages.map((message) => changes.reduce(preview, message));
    return messages.some((message, at) => message !== line.messages[at])
        ? { ...line, messages, confirmed: line }
        : line;
}

function preview(message: TimelineMessage, { change, ts = message.ts }: QueuedChange): TimelineMessage {
    if (message.seq !== change.seq || message.ts !== ts || message.deleted) return message;
    if ("emoji" in change) return withOwnReaction(message, change.emoji, change.op === "react");
    const isPin = change.op === "pin" || change.op === "unpin";
    return isPin && message.pinned !== (change.op === "pin") ? { ...message, pinned: !message.pinned } : message;
}
