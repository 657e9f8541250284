/** Message search and query suggestions. */

import type { Api, CallOptions } from "../api.ts";
import type { SearchAnswer, Suggestions } from "../types.ts";
import { query } from "./query.ts";

export interface Search {
    /** Words, "phrases", and filters such as `from:ana`. */
    q: string;
    sort?: "relevance" | "newest";
    limit?: number;
    /** The previous page's `next`. */
    cursor?: string | null;
    /** Whether matches are counted by room and author. */
    counts?: boolean;
    /** The IANA time zone for date filters. */
    zone?: string;
}

/** A page of messages that match. */
export const search = (api: Api, request: Search, options?: CallOptions): Promise<SearchAnswer> =>
    api.call("GET", `/v1/search${query({ ...request })}`, undefined, options);

/** Suggests words, filters, filter values, people and rooms at the caret. */
export const suggest = (
    api: Api,
    request: { q: string; at?: number; limit?: number },
    options?: CallOptions,
): Promise<Suggestions> => api.call("GET", `/v1/search/suggest${query(request)}`, undefined, options);

/** Completes a prefix with words from messages. */
export const suggestWords = async (
    api: Api,
    { beginning, limit }: { beginning: string; limit?: number },
    options?: CallOptions,
): Promise<string[]> => {
    const { items } = await suggest(api, { q: beginning, ...(limit ? { limit } : {}) }, options);
    return items.filter((item) => item.kind === "word").map((item) => item.text);
};
