/** The search in the URL. Earlier searches are cached, so that Back shows them at once. */

import { search as askServer, type Refusal } from "@hubbub/sdk";
import { useEffect } from "react";
import { client, useConnection, useValue } from "@/lib/client.ts";
import type { Sort } from "@/parts/search/search-url.ts";
import { keyOf, withEdited, withoutDeleted } from "./results.ts";
import { Search, type SearchState } from "./search.ts";

const KEPT_MAX = 10;
const PAGE = 25;
/** Errors that a reconnect resolves. */
const OFFLINE = ["offline", "disconnected", "timeout"];

export const isOffline = ({ code }: Refusal): boolean => OFFLINE.includes(code);

const kept = new Map<string, Search>();

/** Returns the cached search for a query, or creates one. */
function searchOf(text: string, sort: Sort): Search {
    const me = client.state.me.get()?.id ?? "";
    const key = [me, sort, text].join("\n");
    const known = kept.get(key) ?? new Search((cursor, signal) => fetchPage(text, sort, cursor, signal));
    kept.delete(key);
    kept.set(key, known);
    if (kept.size > KEPT_MAX) kept.delete(kept.keys().next().value ?? "");
    return known;
}

async function fetchPage(q: string, sort: Sort, cursor: string | null, signal: AbortSignal) {
    const zone = Intl.DateTimeFormat().resolvedOptions().timeZone;
    const answer = await askServer(client.api, { q, sort, cursor, zone, limit: PAGE, counts: !cursor }, { signal });
    client.people.learn(answer.users);
    return answer;
}

/** Runs the search, unless the query is empty. */
export function useSearchFor(text: string, sort: Sort): { search: Search; state: SearchState } {
    const search = searchOf(text, sort);
    const state = useValue(search.state);
    const isReady = useConnection().phase === "ready";
    useEffect(() => {
        if (text) search.begin();
    }, [search, text]);
    useEffect(() => {
        const { refusal } = search.state.get();
        if (isReady && refusal && isOffline(refusal)) void search.again();
    }, [search, isReady]);
    useEffect(
        () =>
            client.on("push", (push) => {
                const { results } = search.state.get();
                if (!results || push.ev !== "room") return;
                const { room, type, data } = push;
                if (type === "message.edited") {
                    const edited = withEdited(results, keyOf({ room, seq: data.target }), data.text);
                    if (edited !== results) search.change({ results: edited });
                    return;
                }
                if (type !== "message.deleted" && type !== "messages.purged") return;
                const [from, to] = type === "message.deleted" ? [data.target, data.target] : [data.from, data.to];
                const by = type === "messages.purged" ? data.user : null;
                const left = withoutDeleted(
                    results,
                    (hit) => hit.room === room && hit.seq >= from && hit.seq <= to && (!by || by === hit.by),
                );
                if (left !== results) search.change({ results: left });
            }),
        [search],
    );
    return { search, state };
}
