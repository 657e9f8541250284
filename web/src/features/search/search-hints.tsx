import { History, X } from "lucide-react";
import { text } from "@/lib/text/text.ts";
import { type Operator, readQuery, writeFilter } from "@/parts/search/search-text.ts";
import { moveByArrows } from "@/ui/arrow-keys.ts";
import { IconButton } from "@/ui/button.tsx";
import { iconOf, labelOfValue } from "./filter-label.tsx";
import { forgetSearch, forgetSearches, useRecentSearches } from "./recent-searches.ts";
import css from "./search-hints.module.css";

const SHOWN_MAX = 5;
const OPERATORS: readonly Operator[] = ["from", "in", "mentions", "has", "is", "before", "after"];
const SIGNS = ["phrase", "without", "prefix", "or"] as const;

interface SearchHintsProps {
    onSearch: (text: string) => void;
    /** Begins a filter in the field. */
    onBegin: (words: string) => void;
}

/** Recent searches and a guide to the query syntax. */
export function SearchHints({ onSearch, onBegin }: SearchHintsProps) {
    const recent = useRecentSearches().slice(0, SHOWN_MAX);
    return (
        // biome-ignore lint/a11y/noStaticElementInteractions: keys of the buttons in it
        <div className={css.snapshot} data-results onKeyDown={moveByArrows}>
            {recent.length > 0 && (
                <section aria-labelledby="recent-searches">
                    <header>
                        <h3 id="recent-searches">{text("search.recent")}</h3>
                        <button type="button" onClick={forgetSearches}>
                            {text("search.forgetAll")}
                        </button>
                    </header>
                    <ul>
                        {recent.map((search) => (
                            <li key={search}>
                                <button type="button" className={css.row} onClick={() => onSearch(search)}>
                                    <History size={16} aria-hidden="true" />
                                    <bdi>{asRead(search)}</bdi>
                                </button>
                                <IconButton
                                    label={text("search.forget", { search: asRead(search) })}
                                    icon={<X size={14} />}
                                    onClick={() => forgetSearch(search)}
                                />
                            </li>
                        ))}
                    </ul>
                </section>
            )}
            <section aria-labelledby="search-filters">
                <h3 id="search-filters">{text("search.filters")}</h3>
                <ul>
                    {OPERATORS.map((operator) => (
                        <li key={operator}>
                            <button type="button" className={css.row} onClick={() => onBegin(`${operator}:`)}>
                                <span aria-hidden="true">{iconOf(operator, "")}</span>
                                <code>{operator}:</code>
                                <span>{text(`search.operator.${operator}`)}</span>
                            </button>
                        </li>
                    ))}
                </ul>
            </section>
            <section aria-labelledby="search-signs">
                <h3 id="search-signs">{text("search.signs")}</h3>
                <dl>
                    {SIGNS.map((sign) => (
                        <div key={sign}>
                            <dt>
                                <code>{text(`search.sign.${sign}`)}</code>
                            </dt>
                            <dd>{text(`search.about.${sign}`)}</dd>
                        </div>
                    ))}
                </dl>
            </section>
        </div>
    );
}

/** Formats a query with the display names of rooms and people. */
function asRead(search: string): string {
    const { filters, words } = readQuery(search);
    const names = filters.map((filter) =>
        filter.operator === "in" ? `${filter.isExcluded ? "-" : ""}in:${labelOfValue(filter)}` : writeFilter(filter),
    );
    return [...names, words].filter(Boolean).join(" ");
}
