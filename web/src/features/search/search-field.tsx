/** The search field: filters as chips, then words, with suggestions for both. */

import { Search, X } from "lucide-react";
import { type ComponentProps, type FormEvent, useEffect, useId } from "react";
import { text } from "@/lib/text/text.ts";
import {
    type Filter,
    type Place,
    type Query,
    withFilters,
    withoutFilter,
    writeQuery,
} from "@/parts/search/search-text.ts";
import { IconButton } from "@/ui/button.tsx";
import { DayPicker } from "./day-picker.tsx";
import { FilterChips } from "./filter-chips.tsx";
import { QueryInput } from "./query-input.tsx";
import css from "./search-field.module.css";
import { SuggestionList } from "./suggestion-list.tsx";
import { type QueryEditor, useQueryEditor } from "./use-query-editor.ts";

interface SearchFieldProps {
    /** The query whose results are shown. */
    query: Query;
    /** The part of the query that the server rejected. */
    wrong: Place | null;
    /** The id of the element that explains the rejection. */
    describedBy: string | undefined;
    /** Receives a function that appends the start of a filter, such as `from:`, to the field. */
    begin: { current: (words: string) => void };
    onSearch: (query: Query) => void;
    /** Moves the focus to the results. */
    onLeave: () => void;
}

export function SearchField({ query, wrong, describedBy, begin, onSearch, onLeave }: SearchFieldProps) {
    const editor = useQueryEditor(query, onSearch);
    const { field, draft, suggestions } = editor;
    const listId = useId();

    begin.current = (words) => {
        const before = draft.words && `${draft.words.trimEnd()} `;
        editor.write(before + words, before.length + words.length);
        editor.focus();
    };
    // Selects the error, so that typing replaces it.
    useEffect(() => {
        if (wrong && "from" in wrong && document.activeElement === field.current) {
            field.current?.setSelectionRange(wrong.from, wrong.to);
        }
    }, [wrong]);
    const onSubmit = (event: FormEvent) => {
        event.preventDefault();
        editor.submit(draft.words);
        // A phone's keyboard would cover the results.
        if (matchMedia("(pointer: coarse)").matches) field.current?.blur();
    };
    return (
        <search className={css.search}>
            <form
                onSubmit={onSubmit}
                onBlur={(event) => {
                    if (!event.currentTarget.contains(event.relatedTarget as Node | null)) suggestions.close();
                }}
            >
                <QueryBox
                    editor={editor}
                    wrong={writeQuery(draft) === writeQuery(query) ? wrong : null}
                    listId={listId}
                    describedBy={describedBy}
                    onLeave={onLeave}
                />
                <SuggestionList
                    id={listId}
                    items={suggestions.items}
                    active={suggestions.active}
                    onChoose={editor.choose}
                    onPoint={suggestions.point}
                />
                <DayOfFilter editor={editor} />
            </form>
        </search>
    );
}

interface QueryBoxProps extends Omit<ComponentProps<typeof QueryInput>, "isWrong" | "onRemove"> {
    wrong: Place | null;
}

/** The chips, the text input and the button that clears both, drawn as one field. */
function QueryBox({ wrong, ...input }: QueryBoxProps) {
    const { draft, search, focus } = input.editor;
    const searchAndFocus = (next: Query) => {
        search(next);
        focus();
    };
    const remove = (filter: Filter) => searchAndFocus(withoutFilter(draft, filter));
    return (
        // biome-ignore lint/a11y/noStaticElementInteractions: a click on the padding focuses the input
        // biome-ignore lint/a11y/useKeyWithClickEvents: as above
        <div
            className={css.field}
            data-wrong={wrong !== null || undefined}
            onClick={(event) => event.target === event.currentTarget && focus()}
        >
            <Search size={16} aria-hidden="true" />
            <FilterChips
                filters={draft.filters}
                wrong={wrong && "filter" in wrong ? wrong.filter : null}
                onRemove={remove}
                onLeave={focus}
            />
            <QueryInput {...input} isWrong={wrong !== null} onRemove={remove} />
            {(draft.filters.length > 0 || draft.words !== "") && (
                <IconButton
                    className={css.clear ?? ""}
                    label={text("search.clear")}
                    icon={<X size={16} />}
                    onClick={() => searchAndFocus({ filters: [], words: "" })}
                />
            )}
        </div>
    );
}

/** Asks for the day of a date filter, after "Choose a day" was picked from the suggestions. */
function DayOfFilter({ editor: { draft, undated, setUndated, search, focus } }: { editor: QueryEditor }) {
    if (!undated) return null;
    const { words, ...filter } = undated;
    const close = () => {
        setUndated(null);
        focus();
    };
    const choose = (value: string) => {
        search(withFilters({ ...draft, words }, [{ ...filter, value }]));
        close();
    };
    return <DayPicker onChoose={choose} onClose={close} />;
}
