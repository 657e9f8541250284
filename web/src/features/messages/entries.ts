/** The entries of a message list: the room's messages, then outgoing ones. Pure. */

import type { Message, Outgoing, Seq, Timeline, TimelineMessage, Timestamp, UserId } from "@hubbub/sdk";
import { isSameDay } from "@/lib/format.ts";

export type Entry = TimelineMessage | Outgoing;

/** One author's messages within this time are grouped under one name. */
const GROUP_MS = 7 * 60_000;

export const isMessage = (entry: Entry): entry is TimelineMessage => "by" in entry;
/** Whether the entry is an imported join message or notice. */
export const isQuiet = (entry: Entry): boolean =>
    isMessage(entry) && ["join", "system"].includes(entry.imported?.kind ?? "");
/** When it was written. An imported or moved message has its own time, which may be earlier than that of the row above. */
export const timeOfEntry = (entry: Message | Outgoing): Timestamp =>
    "by" in entry ? (entry.imported?.ts ?? entry.moved?.ts ?? entry.ts) : entry.at;

/** A deleted message keeps its row only to link to its thread. */
export function entriesOf({ messages, outgoing }: Pick<Timeline, "messages" | "outgoing">): readonly Entry[] {
    return [...messages.filter(({ deleted, thread }) => !deleted || thread?.replies), ...outgoing];
}

const isNews = (entry: Entry | undefined, me: UserId): boolean =>
    !!entry && isMessage(entry) && entry.by !== me && !entry.deleted && !entry.imported && !entry.moved;

/** A row's key. It stays the same when an outgoing message is confirmed. */
export function keyOf(entry: Entry, me: UserId): string {
    if (!isMessage(entry)) return entry.key;
    return entry.by === me && entry.key ? entry.key : String(entry.seq);
}

const movedFrom = (entry: Entry) => (isMessage(entry) ? entry.moved?.room : undefined);

/** Whether `entry` continues the group of `before`, and so has no header. */
export function isContinued(before: Entry | undefined, entry: Entry, me: UserId): boolean {
    if (!before || isQuiet(before) || (isMessage(entry) ? entry.reply_to : entry.replyTo)) return false;
    const author = isMessage(entry) ? entry.by : me;
    if (author !== (isMessage(before) ? before.by : me)) return false;
    if (movedFrom(before) !== movedFrom(entry)) return false;
    const [earlier, later] = [timeOfEntry(before), timeOfEntry(entry)];
    return Math.abs(Date.parse(later) - Date.parse(earlier)) < GROUP_MS && isSameDay(earlier, later);
}

/** The index of the first entry that has at least this seq or is outgoing; the list's length if there is none. */
export function indexOfSeq(messages: readonly { readonly seq: Seq | null }[], seq: Seq): number {
    let [from, to] = [0, messages.length];
    while (from < to) {
        const middle = (from + to) >> 1;
        if ((messages[middle]?.seq ?? Infinity) < seq) from = middle + 1;
        else to = middle;
    }
    return from;
}

/** Whether the window includes this seq. A cached window may end before the room does. */
export function covers({ loaded, messages, moreBefore, moreAfter, applied }: Timeline, seq: Seq): boolean {
    const [first, last] = [messages[0]?.seq ?? 0, messages.at(-1)?.seq ?? 0];
    return loaded && (!moreBefore || first <= seq) && (moreAfter ? last : applied) >= seq;
}

/** The index of the first new message by another user after `read`, or -1. */
export function firstUnread(entries: readonly Entry[], read: Seq | null, me: UserId): number {
    if (read === null) return -1;
    for (let at = indexOfSeq(entries, read + 1); at < entries.length; at++) if (isNews(entries[at], me)) return at;
    return -1;
}

/** How many messages of others there are after `seen`. */
export function countAfter(messages: readonly TimelineMessage[], seen: Seq, me: UserId): number {
    let count = 0;
    for (let at = messages.length - 1; at >= 0; at--) {
        const message = messages[at] as TimelineMessage;
        if (message.seq <= seen) break;
        if (isNews(message, me)) count++;
    }
    return count;
}
