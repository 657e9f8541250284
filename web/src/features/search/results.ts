/** What a search has found so far. Pure. */

import type { RoomId, SearchAnswer, SearchedThread, SearchHit, Seq } from "@hubbub/sdk";
import { isSameDay } from "@/lib/format.ts";

export interface Results {
    readonly hits: readonly SearchHit[];
    /** Threads that have hits; the client need not know them. */
    readonly threads: ReadonlyMap<RoomId, SearchedThread>;
    readonly total: number;
    /** Of all that was found, and not only of what is loaded. */
    readonly counts: SearchAnswer["counts"];
    readonly corrections: SearchAnswer["corrections"];
    readonly hints: SearchAnswer["hints"];
    /** Whether nothing can be missing. */
    readonly isComplete: boolean;
    /** Where older results begin. */
    readonly next: string | null;
}

export const keyOf = ({ room, seq }: { room: RoomId; seq: Seq }): string => `${room}/${seq}`;

export function resultsOf(answer: SearchAnswer): Results {
    const { items, threads, total, counts, corrections, hints, complete, next } = answer;
    return {
        hits: items,
        threads: new Map(threads.map((thread) => [thread.room, thread])),
        total,
        counts,
        corrections,
        hints,
        isComplete: complete,
        next,
    };
}

/** The results with a further page. */
export function withPage(results: Results, answer: SearchAnswer): Results {
    const known = new Set(results.hits.map(keyOf));
    const more = resultsOf(answer);
    return {
        ...results,
        hits: [...results.hits, ...more.hits.filter((hit) => !known.has(keyOf(hit)))],
        threads: new Map([...results.threads, ...more.threads]),
        next: more.next,
    };
}

/** The results without the messages of a room that were deleted just now. */
export function withoutDeleted(results: Results, isDeleted: (hit: SearchHit) => boolean): Results {
    const hits = results.hits.filter((hit) => !isDeleted(hit));
    const gone = results.hits.length - hits.length;
    return gone ? { ...results, hits, total: Math.max(hits.length, results.total - gone) } : results;
}

/** The results with another text in one of them. What matches in it is for the next search to say. */
export function withEdited(results: Results, key: string, text: string): Results {
    const edit = (hit: SearchHit) => (keyOf(hit) === key ? { ...hit, text, highlights: [] } : hit);
    return results.hits.some((hit) => keyOf(hit) === key) ? { ...results, hits: results.hits.map(edit) } : results;
}

/** Whether a result stands below the heading of the one before it: in the same room, on the same day. */
export const isContinued = (before: SearchHit | undefined, hit: SearchHit): boolean =>
    before?.room === hit.room && isSameDay(before.ts, hit.ts);
