/**
 * The messages of one room that are in memory: a window of its log, then those we are still sending. Pure.
 *
 * Invariants
 *  - `messages` is in `seq` order and holds each `seq` once;
 *  - every event up to `applied` was handled, none after; what comes beyond a hole waits in `held`;
 *  - a message is in `messages` or in `outgoing`, never in both: they meet by `key`;
 *  - while `moreAfter` is set the window ends before the room does, and new messages are not added to it.
 *
 * A page of history tells how things stood at its `head`, which may be before or after `applied`. So each message
 * remembers the head it was read at (`asOf`), and `recent` events are put on top: a reaction is counted once, whichever
 * way it came first.
 */

import { applyEvent, messageOf, PLAIN, withOwnReaction } from "./message.ts";
import type { Refusal } from "./refusal.ts";
import type { Attachment, History, Message, RoomEvent, Seq, ThreadSummary, Timestamp, UserId } from "./types.ts";

/** Messages kept of one room; what is furthest from the reader is left out beyond it. */
export const WINDOW_MAX = 1_200;
/** While the reader follows the end, a window that became too long is cut to this many. */
export const FOLLOWED_MAX = 600;
/** Events put on top of a page that was read before them. A page is on its way for far less than 300 events. */
const RECENT_MAX = 300;
/** Events waiting behind a hole. Beyond it the room is read anew. */
const HELD_MAX = 1_000;

export interface TimelineMessage extends Message {
    /** The room's head when it was read. */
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
    /** When it is sent again, by this computer's clock, where that is known. */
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
    /** Whether the reader is at the end. One who reads further up keeps what is there, and new messages stay out of a full window. */
    readonly following: boolean;
    readonly outgoing: readonly Outgoing[];
    readonly applied: Seq;
    readonly held: readonly RoomEvent[];
    readonly recent: readonly RoomEvent[];
    /** Events to be fetched from the log. */
    readonly missing: { readonly from: Seq; readonly to: Seq } | null;
    /** The window can no longer be kept up to date: read it anew. */
    readonly stale: boolean;
    /** While reactions or pins are shown that the server does not have yet: the timeline without them. */
    readonly confirmed?: Timeline;
}

export type TimelineAction =
    /** A new window: the newest messages, or those around one. With `anew` nothing that was there counts any more. */
    | { type: "window"; page: History; anew?: boolean }
    /** The window that was kept from the last visit. */
    | { type: "kept"; messages: readonly TimelineMessage[]; applied: Seq; moreBefore: boolean }
    | { type: "older" | "newer"; page: History }
    | { type: "event"; event: RoomEvent }
    | { type: "gap"; to: Seq }
    /** Forgets the window. After a restore, unsent messages also forget which seq they answer. */
    | { type: "reset"; isRestored?: boolean }
    | { type: "trim" }
    | { type: "following"; on: boolean }
    /** One's own reaction, shown before the server has it. */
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
        // A node that was restored from a backup has less than we had seen: what we held is not to come again.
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

/** Remembers the event it was changed by, so that none counts twice. */
function changedBy(message: TimelineMessage, event: RoomEvent, me: UserId | null): TimelineMessage {
    const after = applyEvent(message, event, me);
    return after === message ? message : { ...after, asOf: event.seq };
}

/** Whether a page was read so long ago that not all events since are known. */
function isTooOld(line: Timeline, head: Seq): boolean {
    return (line.recent[0]?.seq ?? line.applied + 1) > head + 1;
}

/** Puts the events after `head` on a window that was read there. Where they are not all known, the window is stale. */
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

/** Applies what waited, as far as it follows without a hole. */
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

/** Cut now and then: cutting copies, and so many come in a busy room. */
const latest = (recent: readonly RoomEvent[]) => (recent.length < 2 * RECENT_MAX ? recent : recent.slice(-RECENT_MAX));

function changed(line: Timeline, seq: Seq, change: (message: TimelineMessage) => TimelineMessage): Timeline {
    const at = line.messages.findIndex((message) => message.seq === seq);
    const before = line.messages[at];
    const after = before && change(before);
    return after && after !== before ? { ...line, messages: line.messages.with(at, after) } : line;
}

/** Nearly always the end; a repeat of a seq is left out. */
function insertBySeq<T extends { readonly seq: Seq }>(list: readonly T[], item: T): T[] {
    let at = list.length;
    if ((list[at - 1]?.seq ?? 0) < item.seq) return [...list, item];
    while (at > 0 && (list[at - 1] as T).seq > item.seq) at--;
    if (list[at - 1]?.seq === item.seq) return list as T[];
    return [...list.slice(0, at), item, ...list.slice(at)];
}

/** A window that is too long first loses its deleted messages, which take no room on screen. Paging needs both ends. */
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

/** Answered before its event came: it stays as a sent row until the event or a page brings it. */
function sent(line: Timeline, { key, seq }: { key: string; seq: Seq }): Timeline {
    if (!line.loaded || seq > line.applied)
        return marked(line, key, { state: "sent", seq, refusal: null, retryAt: null });
    return { ...line, outgoing: line.outgoing.filter((row) => row.key !== key) };
}

function marked(line: Timeline, key: string, change: Partial<Outgoing>): Timeline {
    return { ...line, outgoing: line.outgoing.map((row) => (row.key === key ? { ...row, ...change } : row)) };
}

/** Takes out of `outgoing` what the log has: the message of `key`, or all of the window. */
function withoutDelivered(line: Timeline, key?: string): Timeline {
    if (!line.outgoing.length) return line;
    const delivered = new Set(key ? [key] : line.messages.map((message) => message.key));
    return { ...line, outgoing: line.outgoing.filter((row) => !delivered.has(row.key)) };
}
