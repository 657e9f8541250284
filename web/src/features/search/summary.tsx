import { Info } from "lucide-react";
import { numberOf } from "@/lib/format.ts";
import { rich } from "@/lib/text/rich.tsx";
import { text } from "@/lib/text/text.ts";
import { type Filter, hasWords, type Query } from "@/parts/search/search-text.ts";
import type { Sort } from "@/parts/search/search-url.ts";
import { Segments } from "@/ui/segments.tsx";
import { Facets } from "./facets.tsx";
import type { Results } from "./results.ts";
import css from "./summary.module.css";

/** The server caps its count at this. */
const COUNTED_MAX = 10_000;

export const countOf = ({ total }: Results): string =>
    total >= COUNTED_MAX
        ? text("search.many", { count: numberOf(COUNTED_MAX) })
        : text("search.results", { count: total });

/** With this few results, facets are not worth showing. */
const FACETS_THRESHOLD = 5;

interface SummaryProps {
    results: Results;
    query: Query;
    sort: Sort;
    onSort: (sort: Sort) => void;
    onNarrow: (filter: Filter) => void;
    onAgain: () => void;
}

/** The result count, the sort order and the facets. */
export function Summary({ results, query, sort, onSort, onNarrow, onAgain }: SummaryProps) {
    const { counts, corrections, hints = [], isComplete, total } = results;
    return (
        <div className={css.summary}>
            {total > 0 && (
                <div className={css.head}>
                    <p>{countOf(results)}</p>
                    {/* Relevance needs search words, so without them there is only one order. */}
                    {hasWords(query) && (
                        <Segments
                            label={text("search.order")}
                            value={sort}
                            options={[
                                { value: "relevance", label: text("search.relevance") },
                                { value: "newest", label: text("search.newest") },
                            ]}
                            onChange={onSort}
                        />
                    )}
                </div>
            )}
            {counts && total > FACETS_THRESHOLD && <Facets counts={counts} query={query} onNarrow={onNarrow} />}
            {corrections.map(({ word, instead }) => (
                <p key={word} className={css.note}>
                    <Info size={16} aria-hidden="true" />
                    <span>
                        {rich("search.corrected", { word: <b>{word}</b>, instead: <b>{instead.join(", ")}</b> })}
                    </span>
                </p>
            ))}
            {hints.map(({ field }) => (
                <p key={field} className={css.note}>
                    <Info size={16} aria-hidden="true" />
                    <span>{text(field === "zone" ? "search.unknownZone" : "search.noFilter")}</span>
                </p>
            ))}
            {!isComplete && (
                <p className={css.note}>
                    <Info size={16} aria-hidden="true" />
                    <span>
                        {text("search.incomplete")}{" "}
                        <button type="button" onClick={onAgain}>
                            {text("search.again")}
                        </button>
                    </span>
                </p>
            )}
        </div>
    );
}
