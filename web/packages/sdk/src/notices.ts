/**
 * A room's notices: joins, departures, renames and pins. History pages contain only messages, so notices are read from
 * the room's log, for the range that the timeline shows.
 *
 * Failure: a failed read is retried when the timeline next changes.
 */

import type { Api } from "./api.ts";
import type { Readable } from "./cell.ts";
import type { Timeline } from "./timeline.ts";
import type { Page, RoomEvent, RoomId, Seq } from "./types.ts";

const TYPES = ["member.joined", "member.left", "member.removed", "message.pinned", "room.updated"] as const;

export type Notice = Extract<RoomEvent, { type: (typeof TYPES)[number] }>;

/** An inclusive range of seqs. */
interface SeqRange {
    readonly from: Seq;
    readonly to: Seq;
}

const LOG_PAGE = 100;
/** The most events scanned for one range. Notices beyond that are omitted. */
const SCAN_EVENTS_MAX = 1_000;

const isNotice = (event: RoomEvent): event is Notice => (TYPES as readonly string[]).includes(event.type);

/** The part of the log that a timeline shows. */
function rangeOf({ messages, moreBefore, moreAfter, applied }: Timeline): SeqRange {
    return {
        from: moreBefore ? (messages[0]?.seq ?? applied + 1) : 1,
        to: moreAfter ? (messages.at(-1)?.seq ?? 0) : applied,
    };
}

/** The first seq from `at` on that is no message of the timeline. */
function nextGap({ messages }: Timeline, at: Seq): Seq {
    let hole = at;
    for (const { seq } of messages) {
        if (seq > hole) break;
        if (seq === hole) hole++;
    }
    return hole;
}

export class Notices implements Readable<readonly Notice[]> {
    private notices: readonly Notice[] = [];
    /** The range scanned so far. */
    private known: SeqRange | null = null;
    private line: Timeline | null = null;
    private isReading = false;
    private readonly watchers = new Set<() => void>();

    constructor(
        private readonly api: Api,
        private readonly room: RoomId,
    ) {}

    /** In the order of the log. */
    get = (): readonly Notice[] => this.notices;

    subscribe = (changed: () => void): (() => void) => {
        this.watchers.add(changed);
        return () => void this.watchers.delete(changed);
    };

    /** To be called with the room's timeline each time it has changed. */
    follow(line: Timeline): void {
        if (!line.loaded) return;
        this.line = line;
        this.receive(line);
        void this.read();
    }

    /** Adds live events that directly follow the scanned range. */
    private receive({ recent, applied }: Timeline): void {
        const { known } = this;
        const first = recent[0]?.seq;
        if (!known || first === undefined || applied <= known.to || first > known.to + 1) return;
        this.known = { ...known, to: applied };
        this.add(recent.filter((event) => event.seq > known.to));
    }

    private async read(): Promise<void> {
        if (this.isReading) return;
        this.isReading = true;
        try {
            for (let next = this.missing(); next; next = this.missing()) await this.scan(next);
        } catch {
            // The messages are still shown, without notices.
        } finally {
            this.isReading = false;
        }
    }

    private missing(): SeqRange | null {
        if (!this.line) return null;
        const { from, to } = rangeOf(this.line);
        if (from > to) return null;
        if (this.known && (this.known.to < from - 1 || this.known.from > to + 1)) {
            // The reader has jumped to another range.
            this.known = null;
            this.notices = [];
        }
        const { known } = this;
        if (!known) return { from, to };
        if (known.to < to) return { from: known.to + 1, to };
        return known.from > from ? { from, to: known.from - 1 } : null;
    }

    /** Reads the log in the gaps between messages. */
    private async scan({ from, to }: SeqRange): Promise<void> {
        const found: RoomEvent[] = [];
        const holeFrom = (at: Seq) => (this.line ? nextGap(this.line, at) : at);
        let looked = 0;
        for (let at = holeFrom(from); at <= to && looked < SCAN_EVENTS_MAX; looked += LOG_PAGE) {
            const limit = Math.min(LOG_PAGE, to - at + 1);
            const path = `/v1/rooms/${this.room}/events?after=${at - 1}&limit=${limit}`;
            const { items } = await this.api.call<Page<RoomEvent>>("GET", path);
            found.push(...items);
            at = holeFrom((items.at(-1)?.seq ?? to) + 1);
        }
        const { known } = this;
        this.known = known ? { from: Math.min(from, known.from), to: Math.max(to, known.to) } : { from, to };
        this.add(found);
    }

    private add(events: readonly RoomEvent[]): void {
        const fresh = events.filter(isNotice);
        if (!fresh.length) return;
        const all = new Map([...this.notices, ...fresh].map((notice) => [notice.seq, notice]));
        this.notices = [...all.values()].sort((one, other) => one.seq - other.seq);
        for (const watcher of [...this.watchers]) watcher();
    }
}
