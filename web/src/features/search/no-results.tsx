/** The empty, error and loading states of the search results. */

import type { Refusal } from "@hubbub/sdk";
import { CloudOff, SearchX } from "lucide-react";
import { asSentence } from "@/lib/error-message.ts";
import { text } from "@/lib/text/text.ts";
import { hasWords, type Query, withoutFilter, writeFilter, writeQuery } from "@/parts/search/search-text.ts";
import { Button } from "@/ui/button.tsx";
import { FilterChip } from "./filter-chip.tsx";
import css from "./no-results.module.css";

interface NothingFoundProps {
    query: Query;
    /** All words must match, as when sorting by newest. */
    isStrict: boolean;
    onSearch: (query: Query) => void;
    onAnyWord: () => void;
}

export function NothingFound({ query, isStrict, onSearch, onAnyWord }: NothingFoundProps) {
    const { filters, words } = query;
    const hasSeveral = isStrict && words.trim().split(/\s+/).length > 1;
    const isExact = /["“”„‟]/.test(words);
    return (
        <div className={css.state}>
            <SearchX size={28} aria-hidden="true" />
            <p className={css.title}>{text("search.nothing")}</p>
            {filters.length > 0 && (
                <div className={css.filters}>
                    <p>{text("search.tryWithout")}</p>
                    {filters.map((filter) => (
                        <FilterChip
                            key={writeFilter(filter)}
                            filter={filter}
                            onRemove={() => onSearch(withoutFilter(query, filter))}
                        />
                    ))}
                </div>
            )}
            {hasSeveral && <Button onClick={onAnyWord}>{text("search.anyWord")}</Button>}
            {isExact && (
                <Button onClick={() => onSearch({ ...query, words: words.replace(/["“”„‟]/g, "") })}>
                    {text("search.inexact")}
                </Button>
            )}
            {hasWords(query) && <p>{text("search.otherWords")}</p>}
        </div>
    );
}

interface QueryErrorProps {
    id: string;
    query: Query;
    refusal: Refusal;
}

/** Shows the submitted query with its syntax error highlighted. */
export function QueryError({ id, query, refusal: { message, at } }: QueryErrorProps) {
    const letters = [...writeQuery(query)];
    const [from = 0, to = from] = at ?? [];
    const part = (begin: number, end?: number) => letters.slice(begin, end).join("");
    return (
        <div id={id} role="alert" className={css.errorText}>
            <p>{asSentence(message.replaceAll("`", ""))}</p>
            {at && (
                <p className={css.written} dir="auto">
                    {part(0, from)}
                    <em>{part(from, Math.max(to, from + 1)) || "\u00a0"}</em>
                    {part(Math.max(to, from + 1))}
                </p>
            )}
        </div>
    );
}

export function Offline() {
    return (
        <div className={css.state} role="alert">
            <CloudOff size={28} aria-hidden="true" />
            <p className={css.title}>{text("search.offline")}</p>
            <p>{text("search.offlineNote")}</p>
        </div>
    );
}

/** Widths of lines in percent, always the same so that nothing flickers. */
const ROWS = [
    [38, 92, 54],
    [30, 76],
    [44, 96, 88, 30],
    [34, 64],
];

/** A skeleton of the results, with a note if the search is slow. */
export function Awaited() {
    return (
        <div className={css.awaited} role="status">
            <span className="visually-hidden">{text("search.asking")}</span>
            {ROWS.map((lines) => (
                <div key={lines.join()} aria-hidden="true">
                    <i />
                    <span>
                        {lines.map((width) => (
                            <i key={width} style={{ inlineSize: `${width}%` }} />
                        ))}
                    </span>
                </div>
            ))}
            <p aria-hidden="true">{text("search.slow")}</p>
        </div>
    );
}
