/** The accumulated results of a search. Pure. */

import type { RoomId, SearchAnswer, SearchedThread, SearchHit, Seq } from "@hubbub/sdk";
import { isSameDay } from "@/lib/format.ts";

export interface Results {
    readonly hits: readonly SearchHit[];
    /** Threads that have hits; the client need not know them. */
    readonly threads: ReadonlyMap<RoomId, SearchedThread>;
    readonly total: number;
    /** Counts of all matches, including unloaded ones. */
    readonly counts: SearchAnswer["counts"];
    readonly corrections: SearchAnswer["corrections"];
    readonly hints: SearchAnswer["hints"];
    /** False if some matches may be missing. */
    readonly isComplete: boolean;
    /** The cursor of the next page. */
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

/** Appends a page. */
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

/** Removes deleted messages from the results. */
export function withoutDeleted(results: Results, isDeleted: (hit: SearchHit) => boolean): Results {
    const hits = results.hits.filter((hit) => !isDeleted(hit));
    const gone = results.hits.length - hits.length;
    return gone ? { ...results, hits, total: Math.max(hits.length, results.total - gone) } : results;
}

/** Replaces an edited result's text. Its highlights return with the next search. */
export function withEdited(results: Results, key: string, text: string): Results {
    const edit = (hit: SearchHit) => (keyOf(hit) === key ? { ...hit, text, highlights: [] } : hit);
    return results.hits.some((hit) => keyOf(hit) === key) ? { ...results, hits: results.hits.map(edit) } : results;
}

/** Whether a result shares the previous one's heading: same room, same day. */
export const isContinued = (before: SearchHit | undefined, hit: SearchHit): boolean =>
    before?.room === hit.room && isSameDay(before.ts, hit.ts);
