/** The search pane: the field and the results, each of which opens in its room. */

import type { RoomId, SearchedThread, SearchHit } from "@hubbub/sdk";
import { useId, useMemo, useRef } from "react";
import { useLocation, useSearch } from "wouter";
import { text } from "@/lib/text/text.ts";
import { focusRequests } from "@/parts/search/open-search.ts";
import { isAsked, placeIn, type Query, readQuery, withFilters, writeQuery } from "@/parts/search/search-text.ts";
import { readSearch, type Sort, searchPath, shownIn, withoutSearch } from "@/parts/search/search-url.ts";
import { Pane } from "@/ui/pane.tsx";
import { Failed } from "@/ui/states.tsx";
import { Awaited, NothingFound, Offline, QueryError } from "./no-results.tsx";
import { rememberSearch } from "./recent-searches.ts";
import { ResultList } from "./result-list.tsx";
import { keyOf, type Results } from "./results.ts";
import type { Search } from "./search.ts";
import { SearchField } from "./search-field.tsx";
import { SearchHints } from "./search-hints.tsx";
import { countOf, Summary } from "./summary.tsx";
import { isOffline, useSearchFor } from "./use-search.ts";

export default function SearchPane({ room }: { room: RoomId }) {
    const [path, navigate] = useLocation();
    const params = readSearch(useSearch());
    const { sort } = params;
    const query = useMemo(() => readQuery(params.text), [params.text]);
    const written = writeQuery(query);
    const isSearch = isAsked(query);
    const { search, state } = useSearchFor(isSearch ? written : "", sort);
    const { results, refusal } = state;
    const queryError = refusal?.field === "q" && !results ? refusal : null;
    const wrong = useMemo(() => (queryError?.at ? placeIn(query, queryError.at) : null), [queryError, query]);
    const begin = useRef<(words: string) => void>(() => {});
    const id = useId();

    /** The previous results stay visible until new ones arrive. */
    const last = useRef<{ search: Search; results: Results } | null>(null);
    if (results) last.current = { search, results };
    else if (refusal || !isSearch) last.current = null;
    const found = last.current;

    const go = (next: Query, order: Sort = sort) => {
        const words = writeQuery(next);
        if (words === written && order === sort) {
            if (isSearch) void search.again();
            return;
        }
        if (order === sort && isAsked(next)) rememberSearch(words, next.words === query.words ? written : undefined);
        // "Back" returns to the previous search, not to each sort order of this one.
        const isStep = isSearch && words !== written;
        navigate(searchPath(room, words, order, shownIn(path)), { replace: !isStep });
    };
    const pathOf = (hit: SearchHit, thread: SearchedThread | undefined) =>
        searchPath(thread?.parent.room ?? hit.room, written, sort, { seq: hit.seq, thread: thread?.room });
    const shown = shownIn(path);
    const summary = found && (
        <Summary
            results={found.results}
            query={query}
            sort={sort}
            onSort={(order) => go(query, order)}
            onNarrow={(filter) => go(withFilters(query, [filter]))}
            onAgain={() => void search.again()}
        />
    );
    const body = () => {
        if (!isSearch)
            return <SearchHints onSearch={(text) => go(readQuery(text))} onBegin={(words) => begin.current(words)} />;
        if (queryError) return <QueryError id={id} query={query} refusal={queryError} />;
        if (refusal && !results) {
            return isOffline(refusal) ? <Offline /> : <Failed refusal={refusal} onRetry={() => void search.again()} />;
        }
        if (!found) return <Awaited />;
        if (!found.results.hits.length) {
            return (
                <>
                    {summary}
                    <NothingFound
                        query={query}
                        isStrict={sort === "newest"}
                        onSearch={go}
                        onAnyWord={() => go(query, "relevance")}
                    />
                </>
            );
        }
        return (
            <ResultList
                key={found.search.id}
                {...found}
                pathOf={pathOf}
                shown={shown ? keyOf({ room: shown.thread ?? room, seq: shown.seq }) : null}
                isOld={found.search !== search || state.asking === "first"}
                onLeave={() => focusRequests.set(focusRequests.get() + 1)}
            >
                {summary}
            </ResultList>
        );
    };
    return (
        <Pane title={text("search.title")} back={withoutSearch(path)}>
            <SearchField
                query={query}
                wrong={wrong}
                describedBy={queryError ? id : undefined}
                begin={begin}
                onSearch={go}
                onLeave={() =>
                    document.querySelector<HTMLElement>("[data-results] :is([data-hit], li button)")?.focus()
                }
            />
            <p role="status" className="visually-hidden">
                {isSearch && results && (results.total ? countOf(results) : text("search.nothing"))}
            </p>
            {body()}
        </Pane>
    );
}
