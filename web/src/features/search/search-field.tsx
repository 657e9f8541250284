/** Where one writes what is searched for: filters as chips, then words, and suggestions for both. */

import { Search, X } from "lucide-react";
import { type KeyboardEvent, useEffect, useId, useLayoutEffect, useRef, useState } from "react";
import { useValue } from "@/lib/client.ts";
import { text } from "@/lib/text/text.ts";
import { takeTyped, typeAhead } from "@/lib/typed-ahead.ts";
import { fieldAsked } from "@/parts/search/open-search.ts";
import {
    type Filter,
    type Operator,
    type Place,
    type Query,
    readQuery,
    TEXT_MAX,
    takeFilters,
    withFilters,
    withoutFilter,
    writeFilter,
    writeQuery,
} from "@/parts/search/search-text.ts";
import { IconButton } from "@/ui/button.tsx";
import { enterTyped } from "@/ui/enter-typed.ts";
import { readingKey } from "@/ui/reading-key.ts";
import { DayPicker } from "./day-picker.tsx";
import { FilterChip } from "./filter-chip.tsx";
import css from "./search-field.module.css";
import type { Suggestion } from "./suggest.tsx";
import { SuggestionList } from "./suggestion-list.tsx";
import { useSuggestions } from "./use-suggestions.ts";

/** The last call to write here that was followed; the field is drawn anew with each room. */
let heard = 0;

interface SearchFieldProps {
    /** The search that is shown. */
    query: Query;
    /** What the server could not read, and the element that says why. */
    wrong: Place | null;
    describedBy: string | undefined;
    /** Set to what begins a filter here. */
    begin: { current: (words: string) => void };
    onSearch: (query: Query) => void;
    /** Leads on to the results. */
    onLeave: () => void;
}

export function SearchField({ query, wrong, describedBy, begin, onSearch, onLeave }: SearchFieldProps) {
    const field = useRef<HTMLInputElement>(null);
    const box = useRef<HTMLFormElement>(null);
    const [draft, setDraft] = useState(query);
    /** A filter that waits for its day, and the words beside it. */
    const [dated, setDated] = useState<{ operator: Operator; isExcluded: boolean; words: string } | null>(null);
    /** Where the caret belongs once the field is drawn. */
    const caret = useRef<number | null>(null);
    const id = useId();

    const shown = writeQuery(query);
    useLayoutEffect(() => setDraft(readQuery(shown)), [shown]);
    useLayoutEffect(() => {
        if (caret.current === null) return;
        field.current?.setSelectionRange(caret.current, caret.current);
        caret.current = null;
    });
    const asked = useValue(fieldAsked);
    // Before it is seen, so that no key goes elsewhere.
    useLayoutEffect(() => {
        if (asked === heard) return;
        heard = asked;
        field.current?.focus();
        field.current?.select();
        const [words = "", ...entered] = takeTyped().split("\n");
        // Enter alone was meant for what opened the field.
        if (words && entered.length) submit(words);
        else if (words) write(words, words.length);
    }, [asked]);

    const search = (next: Query) => {
        list.close();
        setDraft(next);
        onSearch(next);
    };
    const submit = (typed: string) => {
        const { filters, words } = readQuery(typed);
        search(withFilters({ ...draft, words }, filters));
    };
    const write = (words: string, at: number) => {
        const taken = takeFilters(words, at);
        if (taken.words !== field.current?.value) caret.current = taken.caret;
        setDraft(withFilters({ ...draft, words: taken.words }, taken.filters));
        list.look(taken.words, taken.caret);
    };
    const choose = ({ gives }: Suggestion) => {
        if ("search" in gives) return search(readQuery(gives.search));
        // What is being typed makes room for it.
        const { from, to, text: typed } = list.typed ?? { from: 0, to: 0, text: "" };
        const [before, after] = [draft.words.slice(0, from), draft.words.slice(to).trimStart()];
        const words = (before + after).trim();
        if ("words" in gives) write(before + gives.words + after, from + gives.words.length);
        else if ("filter" in gives) search(withFilters({ ...draft, words }, [gives.filter]));
        else {
            list.close();
            return setDated({ operator: gives.day, isExcluded: typed.startsWith("-"), words });
        }
        field.current?.focus();
    };
    const list = useSuggestions(choose, (suggestion, typedSince) => {
        if (suggestion) choose(suggestion);
        else submit(draft.words);
        if (!typedSince) return;
        // Once the field shows the filter.
        typeAhead();
        setTimeout(() => enterTyped(field.current, typedSince + takeTyped()));
    });

    begin.current = (words) => {
        const before = draft.words && `${draft.words.trimEnd()} `;
        write(before + words, before.length + words.length);
        field.current?.focus();
    };
    // The mistake is selected, so that typing replaces it.
    useEffect(() => {
        if (wrong && "from" in wrong && document.activeElement === field.current) {
            field.current?.setSelectionRange(wrong.from, wrong.to);
        }
    }, [wrong]);

    const remove = (filter: Filter) => {
        search(withoutFilter(draft, filter));
        field.current?.focus();
    };
    const onKeyDown = (event: KeyboardEvent<HTMLInputElement>) => {
        if (event.nativeEvent.isComposing || list.onKeyDown(event)) return;
        const { selectionStart, selectionEnd } = event.currentTarget;
        const isAtStart = selectionStart === 0 && selectionEnd === 0;
        const last = draft.filters.at(-1);
        if (event.key === "Backspace" && isAtStart && last) remove(last);
        else if (readingKey(event.key) === "ArrowLeft" && isAtStart && last) chipsIn(box.current).at(-1)?.focus();
        else if (event.key === "ArrowDown") onLeave();
        else return;
        event.preventDefault();
    };
    const onChipKey = (event: KeyboardEvent<HTMLButtonElement>, filter: Filter) => {
        const chips = chipsIn(box.current);
        const at = chips.indexOf(event.currentTarget);
        const key = readingKey(event.key);
        if (key === "ArrowLeft") chips[at - 1]?.focus();
        else if (key === "ArrowRight") (chips[at + 1] ?? field.current)?.focus();
        else if (key === "Backspace" || key === "Delete") remove(filter);
        else return;
        event.preventDefault();
    };
    const isEmpty = !draft.filters.length && !draft.words;
    const isWrong = wrong !== null && writeQuery(draft) === shown;
    return (
        <search className={css.search}>
            <form
                ref={box}
                onSubmit={(event) => {
                    event.preventDefault();
                    submit(draft.words);
                    // The keyboard of a phone would cover the results.
                    if (matchMedia("(pointer: coarse)").matches) field.current?.blur();
                }}
                onBlur={(event) => {
                    if (!event.currentTarget.contains(event.relatedTarget as Node | null)) list.close();
                }}
            >
                {/* biome-ignore lint/a11y/noStaticElementInteractions: a click beside the words is one into the field */}
                {/* biome-ignore lint/a11y/useKeyWithClickEvents: as above */}
                <div
                    className={css.field}
                    data-wrong={isWrong || undefined}
                    onClick={(event) => event.target === event.currentTarget && field.current?.focus()}
                >
                    <Search size={16} aria-hidden="true" />
                    {draft.filters.map((filter) => (
                        <FilterChip
                            key={writeFilter(filter)}
                            filter={filter}
                            isWrong={isWrong && "filter" in wrong && writeFilter(wrong.filter) === writeFilter(filter)}
                            onRemove={() => remove(filter)}
                            onKeyDown={(event) => onChipKey(event, filter)}
                        />
                    ))}
                    <input
                        ref={field}
                        role="combobox"
                        aria-label={text("search.field")}
                        aria-autocomplete="list"
                        aria-expanded={list.items.length > 0}
                        aria-controls={list.items.length ? id : undefined}
                        aria-activedescendant={list.active >= 0 ? `${id}-${list.active}` : undefined}
                        aria-invalid={isWrong || undefined}
                        aria-describedby={isWrong ? describedBy : undefined}
                        placeholder={draft.filters.length ? "" : text("search.field")}
                        enterKeyHint="search"
                        autoComplete="off"
                        autoCapitalize="none"
                        spellCheck={false}
                        maxLength={TEXT_MAX}
                        value={draft.words}
                        onInput={(event) => {
                            const { value, selectionStart } = event.currentTarget;
                            // Letters that are still being put together stay with their keyboard.
                            if ((event.nativeEvent as InputEvent).isComposing) setDraft({ ...draft, words: value });
                            else write(value, selectionStart ?? value.length);
                        }}
                        onCompositionEnd={({ currentTarget: { value, selectionStart } }) =>
                            write(value, selectionStart ?? value.length)
                        }
                        onKeyDown={onKeyDown}
                    />
                    {!isEmpty && (
                        <IconButton
                            className={css.clear ?? ""}
                            label={text("search.clear")}
                            icon={<X size={16} />}
                            onClick={() => {
                                search({ filters: [], words: "" });
                                field.current?.focus();
                            }}
                        />
                    )}
                </div>
                <SuggestionList
                    id={id}
                    items={list.items}
                    active={list.active}
                    onChoose={choose}
                    onPoint={list.point}
                />
                {dated && (
                    <DayPicker
                        onClose={() => {
                            setDated(null);
                            field.current?.focus();
                        }}
                        onChoose={(value) => {
                            const { words, ...filter } = dated;
                            setDated(null);
                            search(withFilters({ ...draft, words }, [{ ...filter, value }]));
                            field.current?.focus();
                        }}
                    />
                )}
            </form>
        </search>
    );
}

const chipsIn = (box: HTMLElement | null): HTMLElement[] => [
    ...(box?.querySelectorAll<HTMLElement>("[data-filter]") ?? []),
];
