/** Applies events to a message, by the server's rules. Pure. */

import type { Message, Reaction, RoomEvent, UserId } from "./types.ts";

const DELETED = { deleted: true, text: "", reactions: [], files: [], pinned: false };

/** Defaults for fields that an event or an older server omits. */
export const PLAIN = {
    key: null,
    edited_at: null,
    deleted: false,
    reply_to: null,
    files: [],
    mentions: { users: [], roles: [], everyone: false },
    reactions: [],
    thread: null,
    pinned: false,
} satisfies Partial<Message>;

export function messageOf(event: Extract<RoomEvent, { type: "message.created" }>): Message {
    const { room, seq, ts, by, key = null, data } = event;
    const { poll, ...rest } = data;
    return {
        ...PLAIN,
        ...rest,
        edited_at: data.moved?.edited_at ?? null,
        ...(poll && { poll: { counts: [], voters: 0, mine: [], ...poll } }),
        room,
        seq,
        ts,
        by,
        key,
    };
}

/** Applies an event to `message` as seen by `me`. Ignores events that the message already reflects. */
export function applyEvent<M extends Message & { readonly asOf?: number }>(
    message: M,
    event: RoomEvent,
    me: UserId | null,
): M {
    if (event.seq <= (message.asOf ?? 0)) return message;
    if (event.type === "messages.purged") {
        const { from, to, user } = event.data;
        const isIn = message.seq >= from && message.seq <= to && (!user || user === message.by);
        return isIn ? { ...message, ...DELETED } : message;
    }
    if (!("target" in event.data) || event.data.target !== message.seq) return message;
    switch (event.type) {
        case "message.edited":
            return { ...message, text: event.data.text, edited_at: event.ts, mentions: event.data.mentions };
        case "message.completed":
            return { ...message, text: event.data.text, files: [...message.files, ...event.data.files] };
        case "message.deleted": {
            const { moved_to } = event.data;
            return { ...message, ...DELETED, ...(moved_to && { moved_to }) };
        }
        case "reaction.added": {
            const { emoji, count = 1 } = event.data;
            return { ...message, reactions: counted(message.reactions, emoji, count, event.by === me) };
        }
        case "reaction.removed":
            return { ...message, reactions: counted(message.reactions, event.data.emoji, -1, event.by === me) };
        case "message.pinned":
            return { ...message, pinned: true };
        case "message.unpinned":
            return { ...message, pinned: false };
        case "poll.voted": {
            const { answers, counts, voters } = event.data;
            return { ...message, poll: { ...message.poll, counts, voters, ...(event.by === me && { mine: answers }) } };
        }
        case "poll.closed":
            return { ...message, poll: { ...message.poll, closes_at: event.ts } };
        case "file.updated": {
            const { file: id, state, size } = event.data;
            return {
                ...message,
                files: message.files.map((file) => (file.id === id ? { ...file, state, size } : file)),
            };
        }
        case "file.removed": {
            const files = message.files.filter(({ id }) => id !== event.data.file);
            return {
                ...message,
                files,
                files_removed: (message.files_removed ?? 0) + message.files.length - files.length,
            };
        }
        case "thread.created": {
            const { room, title } = event.data;
            return { ...message, thread: { room, title, replies: 0, last_ts: null } };
        }
        default:
            return message;
    }
}

/** Adds or removes the user's reaction optimistically. The later event is then a no-op. */
export function withOwnReaction<M extends Message>(message: M, emoji: string, on: boolean): M {
    const reactions = counted(message.reactions, emoji, on ? 1 : -1, true);
    return reactions === message.reactions ? message : { ...message, reactions };
}

/** An emoji is the same with and without its variation selectors. */
export const withoutSelectors = (emoji: string): string => emoji.replace(/[\uFE0E\uFE0F]/g, "");

function counted(reactions: Reaction[], emoji: string, by: number, mine: boolean): Reaction[] {
    const known = reactions.find((reaction) => withoutSelectors(reaction.emoji) === withoutSelectors(emoji));
    if (!known) return by > 0 ? [...reactions, { emoji, count: by, me: mine }] : reactions;
    // The user's own reaction may already be applied optimistically.
    if (mine && known.me === by > 0) return reactions;
    const next = { ...known, count: known.count + by, me: mine ? by > 0 : known.me };
    if (next.count <= 0) return reactions.filter((reaction) => reaction !== known);
    return reactions.map((reaction) => (reaction === known ? next : reaction));
}
