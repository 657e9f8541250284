/** One search, with its paged results. */

import { asRefusal, type Refusal, type SearchAnswer } from "@hubbub/sdk";
import type { CacheSnapshot } from "virtua";
import { createStore } from "@/lib/store.ts";
import { type Results, resultsOf, withPage } from "./results.ts";

export interface SearchState {
    /** `null` until the first response. */
    readonly results: Results | null;
    /** The error of the last request. */
    readonly refusal: Refusal | null;
    /** The request in flight: the first page or a further one. */
    readonly asking: "first" | "more" | null;
}

export type Ask = (cursor: string | null, signal: AbortSignal) => Promise<SearchAnswer>;

/** The reader's position in the results, which survives remounting the list in another room. */
export interface Place {
    top: number;
    /** The list's measured heights, valid for `count` results. */
    heights: { count: number; cache: CacheSnapshot } | null;
    /** The result that was opened last, by its key. */
    opened: string;
    /** The opened result's room is not shown yet. */
    isOpening: boolean;
    /** The results whose context is expanded. */
    readonly unfolded: Set<string>;
}

let searches = 0;

export class Search {
    readonly id = ++searches;
    readonly state = createStore<SearchState>({ results: null, refusal: null, asking: null });
    readonly place: Place = { top: 0, heights: null, opened: "", isOpening: false, unfolded: new Set() };
    private controller = new AbortController();

    constructor(private readonly fetchPage: Ask) {}

    /** Starts the search, unless it has results or is running. */
    begin(): void {
        const { results, asking } = this.state.get();
        if (!results && !asking) void this.again();
    }

    /** Repeats the search. The old results stay until the response arrives. */
    async again(): Promise<void> {
        this.change({ asking: "first", refusal: null });
        const answer = await this.answer(null);
        if (answer) this.change({ results: resultsOf(answer), asking: null });
    }

    async more(): Promise<void> {
        const { results, asking } = this.state.get();
        if (!results?.next || asking) return;
        this.change({ asking: "more", refusal: null });
        const answer = await this.answer(results.next);
        const known = this.state.get().results;
        if (answer && known) this.change({ results: withPage(known, answer), asking: null });
    }

    change(change: Partial<SearchState>): void {
        this.state.set({ ...this.state.get(), ...change });
    }

    /** Fetches a page. Returns nothing if the request failed or was superseded. */
    private async answer(cursor: string | null): Promise<SearchAnswer | null> {
        this.controller.abort();
        this.controller = new AbortController();
        const { signal } = this.controller;
        try {
            const answer = await this.fetchPage(cursor, signal);
            return signal.aborted ? null : answer;
        } catch (error) {
            if (!signal.aborted) this.change({ refusal: asRefusal(error), asking: null });
            return null;
        }
    }
}
