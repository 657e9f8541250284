/**
 * One room's messages in memory: a window of its log, followed by outgoing messages. Pure.
 *
 * Invariants
 *  - `messages` is in `seq` order and holds each `seq` once;
 *  - every event up to `applied` was handled, none after; events after a gap wait in `held`;
 *  - a message is in `messages` or in `outgoing`, never in both; they are matched by `key`;
 *  - while `moreAfter` is set, the window ends before the room does, and new messages are not added to it.
 *
 * A history page is a snapshot at its `head`, which may be before or after `applied`. So each message records that head
 * (`asOf`), and newer `recent` events are replayed onto it. A reaction thus counts once, in either order.
 */

import { applyEvent, messageOf, PLAIN, withOwnReaction } from "./message.ts";
import type { Refusal } from "./refusal.ts";
import type { Attachment, History, Message, RoomEvent, Seq, ThreadSummary, Timestamp, UserId } from "./types.ts";

/** The most messages kept per room. Those furthest from the reader are dropped first. */
export const WINDOW_MAX = 1_200;
/** While the reader follows the end, a window that became too long is cut to this many. */
export const FOLLOWED_MAX = 600;
/** Events kept for replay onto an older page. Far fewer than 300 arrive while a page is in flight. */
const RECENT_MAX = 300;
/** The most events buffered after a gap. Beyond this, the room is reloaded. */
const HELD_MAX = 1_000;

export interface TimelineMessage extends Message {
    /** The room's head when this message was fetched. */
    readonly asOf: Seq;
}

export interface Outgoing {
    readonly key: string;
    readonly text: string;
    readonly replyTo: Seq | null;
    /** In a thread: whether a copy goes to its room. */
    readonly alsoToRoom?: boolean | undefined;
    readonly files?: readonly Attachment[] | undefined;
    readonly at: Timestamp;
    /** `waiting` for a connection, `sent` once the server has it and its event is on the way. */
    readonly state: "sending" | "waiting" | "sent" | "refused";
    /** Why it was refused, or what it waits for: `slow_mode`, for instance. */
    readonly refusal: Refusal | null;
    /** The local time of the next attempt, if known. */
    readonly retryAt: number | null;
    /** Whether it was sent before, so that the server looks for its key. */
    readonly retry: boolean;
    readonly seq: Seq | null;
}

export interface Timeline {
    readonly me: UserId | null;
    readonly loaded: boolean;
    readonly messages: readonly TimelineMessage[];
    readonly moreBefore: boolean;
    readonly moreAfter: boolean;
    /** Whether the reader is at the end. If not, a full window keeps its messages and takes no new ones. */
    readonly following: boolean;
    readonly outgoing: readonly Outgoing[];
    readonly applied: Seq;
    readonly held: readonly RoomEvent[];
    readonly recent: readonly RoomEvent[];
    /** Events to be fetched from the log. */
    readonly missing: { readonly from: Seq; readonly to: Seq } | null;
    /** The window can no longer be updated incrementally, and must be reloaded. */
    readonly stale: boolean;
    /** The timeline without optimistic reactions and pins, while there are any. */
    readonly confirmed?: Timeline;
}

export type TimelineAction =
    /** A new window: the newest messages, or those around one. `anew` discards the previous state. */
    | { type: "window"; page: History; anew?: boolean }
    /** The cached window from the last visit. */
    | { type: "kept"; messages: readonly TimelineMessage[]; applied: Seq; moreBefore: boolean }
    | { type: "older" | "newer"; page: History }
    | { type: "event"; event: RoomEvent }
    | { type: "gap"; to: Seq }
    /** Clears the window. After a restore, unsent messages also lose their reply targets. */
    | { type: "reset"; isRestored?: boolean }
    | { type: "trim" }
    | { type: "following"; on: boolean }
    /** The user's own reaction, applied optimistically. */
    | { type: "reacting"; seq: Seq; emoji: string; on: boolean }
    | { type: "thread"; seq: Seq; thread: ThreadSummary }
    | { type: "unsent"; rows: readonly Outgoing[] }
    | {
          type: "sending";
          key: string;
          text: string;
          replyTo?: Seq | null;
          alsoToRoom?: boolean | undefined;
          files?: readonly Attachment[] | undefined;
          at: Timestamp;
      }
    | { type: "sent"; key: string; seq: Seq }
    | { type: "refused"; key: string; refusal: Refusal }
    | { type: "waiting"; key: string; refusal?: Refusal | null; retryAt?: number | null }
    | { type: "discarded"; key: string };

/** An empty timeline for the person `me`, whose reactions are shown as theirs. */
export function emptyTimeline(me: UserId | null): Timeline {
    return {
        me,
        loaded: false,
        messages: [],
        moreBefore: false,
        moreAfter: false,
        following: true,
        outgoing: [],
        applied: 0,
        held: [],
        recent: [],
        missing: null,
        stale: false,
    };
}

/** The timeline after `action`. The same object comes back when nothing changed. */
export function reduceTimeline(line: Timeline, action: TimelineAction): Timeline {
    switch (action.type) {
        case "window":
            return withWindow(line, action.page, action.anew ?? false);
        case "kept":
            return line.loaded ? line : drained(withoutDelivered({ ...line, ...keptOf(action), loaded: true }));
        case "older":
            return withOlder(line, action.page);
        case "newer":
            return withNewer(line, action.page);
        case "event":
            return withEvent(line, action.event);
        case "gap":
            return line.loaded && action.to > line.applied ? withHole(line, action.to) : line;
        case "reset": {
            const unsent = line.outgoing.filter(({ state }) => state !== "sent");
            const outgoing = action.isRestored ? unsent.map((row) => ({ ...row, replyTo: null })) : unsent;
            return { ...emptyTimeline(line.me), outgoing };
        }
        case "trim":
            return line.messages.length > FOLLOWED_MAX ? cut(line) : line;
        case "following":
            return line.following === action.on ? line : bounded({ ...line, following: action.on });
        case "reacting":
            return changed(line, action.seq, (message) => withOwnReaction(message, action.emoji, action.on));
        case "thread":
            return changed(line, action.seq, (message) => ({ ...message, thread: action.thread }));
        case "unsent": {
            const known = new Set([...line.outgoing, ...line.messages].map(({ key }) => key));
            const rows = action.rows.filter((row) => !known.has(row.key));
            return rows.length ? { ...line, outgoing: [...rows, ...line.outgoing] } : line;
        }
        case "sending":
            return sending(line, action);
        case "sent":
            return sent(line, action);
        case "refused":
            return marked(line, action.key, { state: "refused", refusal: action.refusal, retryAt: null });
        case "waiting": {
            const { key, refusal = null, retryAt = null } = action;
            return marked(line, key, { state: "waiting", refusal, retryAt, retry: true });
        }
        case "discarded":
            return { ...line, outgoing: line.outgoing.filter((row) => row.key !== action.key) };
    }
}

// ── Pages ────────────────────────────────────────────────────────────────────────────────────────

const keptOf = ({ messages, applied, moreBefore }: Extract<TimelineAction, { type: "kept" }>) => ({
    messages,
    applied,
    moreBefore,
});

function withWindow(line: Timeline, page: History, anew: boolean): Timeline {
    const messages = page.messages.map((message) => ({ ...PLAIN, ...message, asOf: page.head }));
    const window = { ...line, loaded: true, messages, moreBefore: page.more_before, moreAfter: page.more_after };
    if (anew || !line.loaded || line.stale || page.head >= line.applied) {
        // A node restored from a backup has a shorter log, so buffered events beyond its head are invalid.
        const held = anew ? line.held.filter((event) => event.seq > page.head) : line.held;
        const fresh = { ...window, stale: false, applied: page.head, held, recent: [], missing: null };
        return drained(withoutDelivered(fresh));
    }
    return withoutDelivered(caughtUp(window, page.head));
}

function withOlder(line: Timeline, page: History): Timeline {
    if (isTooOld(line, page.head)) return line;
    const first = line.messages[0]?.seq ?? Number.POSITIVE_INFINITY;
    const older = page.messages
        .filter((message) => message.seq < first)
        .map((message) => patched(line, message, page.head));
    const messages = thinned([...older, ...line.messages]);
    const isLong = messages.length > WINDOW_MAX;
    return {
        ...line,
        messages: isLong ? messages.slice(0, WINDOW_MAX) : messages,
        moreBefore: page.more_before,
        moreAfter: line.moreAfter || isLong,
    };
}

function withNewer(line: Timeline, page: History): Timeline {
    if (isTooOld(line, page.head)) return line;
    const last = line.messages.at(-1)?.seq ?? 0;
    const newer = page.messages
        .filter((message) => message.seq > last)
        .map((message) => patched(line, message, page.head));
    const messages = thinned([...line.messages, ...newer]);
    const isLong = messages.length > WINDOW_MAX;
    const next = {
        ...line,
        messages: isLong ? messages.slice(-WINDOW_MAX) : messages,
        moreBefore: line.moreBefore || isLong,
        moreAfter: page.more_after,
    };
    return page.more_after || page.head >= line.applied ? next : caughtUp(next, page.head);
}

function patched(line: Timeline, message: Message, head: Seq): TimelineMessage {
    return line.recent.reduce((now, event) => changedBy(now, event, line.me), { ...PLAIN, ...message, asOf: head });
}

/** Applies an event and records its seq, so that it is never applied twice. */
function changedBy(message: TimelineMessage, event: RoomEvent, me: UserId | null): TimelineMessage {
    const after = applyEvent(message, event, me);
    return after === message ? message : { ...after, asOf: event.seq };
}

/** Whether a page was read so long ago that not all events since are known. */
function isTooOld(line: Timeline, head: Seq): boolean {
    return (line.recent[0]?.seq ?? line.applied + 1) > head + 1;
}

/** Replays the events after `head` onto a window read at `head`. If some are missing, marks the window as stale. */
function caughtUp(line: Timeline, head: Seq): Timeline {
    if (isTooOld(line, head)) return { ...line, stale: true };
    let messages = line.messages.map((message) => patched(line, message, message.asOf));
    if (!line.moreAfter) {
        for (const event of line.recent) {
            if (event.seq > head && event.type === "message.created") {
                messages = insertBySeq(messages, patched(line, messageOf(event), event.seq));
            }
        }
    }
    return { ...line, messages };
}

// ── Events ───────────────────────────────────────────────────────────────────────────────────────

function withEvent(line: Timeline, event: RoomEvent): Timeline {
    if (line.loaded && event.seq <= line.applied) return line;
    if (!line.loaded || event.seq > line.applied + 1) {
        if (line.held.length >= HELD_MAX) return { ...line, held: [], missing: null, stale: true };
        const next = { ...line, held: insertBySeq(line.held, event) };
        return line.loaded ? withHole(next, event.seq - 1) : next;
    }
    return drained(applied(line, event));
}

function withHole(line: Timeline, to: Seq): Timeline {
    return { ...line, missing: { from: line.applied + 1, to: Math.max(to, line.missing?.to ?? 0) } };
}

/** Applies buffered events up to the next gap. */
function drained(line: Timeline): Timeline {
    let next = line;
    const held = line.held.filter((event) => event.seq > line.applied);
    while (held[0] && held[0].seq <= next.applied + 1) next = applied(next, held.shift() as RoomEvent);
    const hole = held[0] ? { from: next.applied + 1, to: held[0].seq - 1 } : null;
    const still = next.missing && next.missing.to > next.applied ? { ...next.missing, from: next.applied + 1 } : hole;
    return { ...next, held, missing: still };
}

function applied(line: Timeline, event: RoomEvent): Timeline {
    const next = { ...line, applied: event.seq, recent: [...latest(line.recent), event] };
    if (event.type === "message.created") {
        if (line.moreAfter) return withoutDelivered(next, event.key);
        const message = { ...messageOf(event), asOf: event.seq };
        return withoutDelivered(bounded({ ...next, messages: insertBySeq(line.messages, message) }), event.key);
    }
    let isOther = false;
    const messages = line.messages.map((message) => {
        const after = changedBy(message, event, line.me);
        isOther ||= after !== message;
        return after;
    });
    return isOther ? { ...next, messages } : next;
}

/** Trims in batches, because trimming copies the array and busy rooms have many events. */
const latest = (recent: readonly RoomEvent[]) => (recent.length < 2 * RECENT_MAX ? recent : recent.slice(-RECENT_MAX));

function changed(line: Timeline, seq: Seq, change: (message: TimelineMessage) => TimelineMessage): Timeline {
    const at = line.messages.findIndex((message) => message.seq === seq);
    const before = line.messages[at];
    const after = before && change(before);
    return after && after !== before ? { ...line, messages: line.messages.with(at, after) } : line;
}

/** Inserts in order, nearly always at the end. Ignores a duplicate seq. */
function insertBySeq<T extends { readonly seq: Seq }>(list: readonly T[], item: T): T[] {
    let at = list.length;
    if ((list[at - 1]?.seq ?? 0) < item.seq) return [...list, item];
    while (at > 0 && (list[at - 1] as T).seq > item.seq) at--;
    if (list[at - 1]?.seq === item.seq) return list as T[];
    return [...list.slice(0, at), item, ...list.slice(at)];
}

/** Drops deleted messages from an oversized window, except the first and last, which paging needs. */
function thinned(messages: readonly TimelineMessage[]): readonly TimelineMessage[] {
    if (messages.length <= WINDOW_MAX) return messages;
    return messages.filter(({ deleted, thread }, at) => !deleted || thread || !at || at === messages.length - 1);
}

/** Cuts a window that is too long, at the end that is further from the reader. */
function bounded(line: Timeline): Timeline {
    if (line.messages.length <= WINDOW_MAX) return line;
    const messages = thinned(line.messages);
    if (messages.length <= WINDOW_MAX) return { ...line, messages };
    return line.following ? cut(line) : { ...line, messages: messages.slice(0, WINDOW_MAX), moreAfter: true };
}

function cut(line: Timeline): Timeline {
    return line.moreAfter ? line : { ...line, messages: line.messages.slice(-FOLLOWED_MAX), moreBefore: true };
}

// ── Outgoing ─────────────────────────────────────────────────────────────────────────────────────

/** A second `sending` of a key is a retry: the row stays where it is. */
function sending(line: Timeline, action: Extract<TimelineAction, { type: "sending" }>): Timeline {
    const { key, text, replyTo = null, alsoToRoom, files, at } = action;
    if (line.outgoing.some((row) => row.key === key)) {
        return marked(line, key, { state: "sending", refusal: null, retryAt: null, retry: true });
    }
    const fresh = { state: "sending", refusal: null, retryAt: null, retry: false, seq: null } as const;
    return { ...line, outgoing: [...line.outgoing, { key, text, replyTo, alsoToRoom, files, at, ...fresh }] };
}

/** If the response precedes the event, the row stays as `sent` until the event or a page replaces it. */
function sent(line: Timeline, { key, seq }: { key: string; seq: Seq }): Timeline {
    if (!line.loaded || seq > line.applied)
        return marked(line, key, { state: "sent", seq, refusal: null, retryAt: null });
    return { ...line, outgoing: line.outgoing.filter((row) => row.key !== key) };
}

function marked(line: Timeline, key: string, change: Partial<Outgoing>): Timeline {
    return { ...line, outgoing: line.outgoing.map((row) => (row.key === key ? { ...row, ...change } : row)) };
}

/** Removes delivered messages from `outgoing`: the one with `key`, or all that are in the window. */
function withoutDelivered(line: Timeline, key?: string): Timeline {
    if (!line.outgoing.length) return line;
    const delivered = new Set(key ? [key] : line.messages.map((message) => message.key));
    return { ...line, outgoing: line.outgoing.filter((row) => !delivered.has(row.key)) };
}
