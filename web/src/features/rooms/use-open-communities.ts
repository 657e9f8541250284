import { asRefusal, listOpenCommunities, type OpenCommunity, type Refusal } from "@hubbub/sdk";
import { useEffect, useState } from "react";
import { client } from "@/lib/client.ts";

const DEBOUNCE_MS = 150;

interface Found {
    /** The query of these results; `null` before the first response. */
    readonly query: string | null;
    readonly items: readonly OpenCommunity[];
    readonly next: string | null;
    readonly refusal: Refusal | null;
}

/** The open communities that match `query`. `more` loads the next page, or repeats a request that failed. */
export function useOpenCommunities(query: string): Found & { isLoading: boolean; more: () => void } {
    const [found, setFound] = useState<Found>({ query: null, items: [], next: null, refusal: null });
    const [requested, setRequested] = useState<Found | null>(null);
    const before = requested === found && found.query === query ? found : null;
    const isLoading = found.query !== query || before !== null;
    useEffect(() => {
        if (!isLoading) return;
        const gone = new AbortController();
        const { items = [], next: cursor = null } = before ?? {};
        const load = async () => {
            const loaded = await listOpenCommunities(client.api, { q: query, cursor }, { signal: gone.signal }).then(
                (page) => ({ query, items: [...items, ...page.items], next: page.next, refusal: null }),
                (error) => ({ query, items, next: cursor, refusal: asRefusal(error) }),
            );
            if (gone.signal.aborted) return;
            setFound(loaded);
            // The server scans a limited number of communities per request, so an empty page may not be the last.
            if (!loaded.items.length && loaded.next && !loaded.refusal) setRequested(loaded);
        };
        const timer = setTimeout(load, query && !before ? DEBOUNCE_MS : 0);
        return () => {
            clearTimeout(timer);
            gone.abort();
        };
    }, [query, before, isLoading]);
    return { ...found, isLoading, more: () => setRequested(found) };
}
