/** Which of a room's messages the stream shows. Pure. */

import type { History, Message, Seq, Timeline, TimelineMessage } from "@hubbub/sdk";

export interface Range {
    readonly after: Seq;
    readonly until: Seq;
    /** How many of the newest messages in the range to show. */
    readonly limit: number;
}

export interface Shown {
    /** Messages about the reader from before `newest`, which are never folded away. */
    readonly mentions: readonly TimelineMessage[];
    readonly hasEarlier: boolean;
    readonly newest: readonly TimelineMessage[];
    /** How many messages came after `until`. */
    readonly newer: number;
}

export function shownOf(
    line: Pick<Timeline, "messages" | "moreBefore">,
    { after, until, limit }: Range,
    addressed: readonly Message[],
): Shown {
    const unread = line.messages.filter(({ seq, deleted }) => seq > after && !deleted);
    const inRange = unread.filter(({ seq }) => seq <= until);
    const newest = inRange.slice(-limit);
    const mentions = addressed
        .filter(({ seq }) => seq < (newest[0]?.seq ?? until + 1))
        .map((message) => line.messages.find(({ seq }) => seq === message.seq) ?? { ...message, asOf: message.seq })
        .filter(({ deleted }) => !deleted)
        .sort((one, other) => one.seq - other.seq);
    const isCut = line.moreBefore && (line.messages[0]?.seq ?? 0) > after + 1;
    return {
        mentions,
        hasEarlier: isCut || newest.length < inRange.length,
        newest,
        newer: unread.length - inRange.length,
    };
}

/** Where a room ended at `time`, judging by its newest page; 0 if the page does not reach back that far. */
export function headAt({ head, messages }: Pick<History, "head" | "messages">, time: number): Seq {
    const later = messages.findIndex(({ ts }) => Date.parse(ts) > time);
    return later < 0 ? head : (messages[later - 1]?.seq ?? 0);
}
