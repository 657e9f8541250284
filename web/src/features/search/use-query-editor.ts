/** The state of the search field: the query being edited, and its suggestions. */

import { type RefObject, useLayoutEffect, useRef, useState } from "react";
import { takeTyped, typeAhead } from "@/lib/typed-ahead.ts";
import {
    type Filter,
    type Query,
    readQuery,
    takeFilters,
    withFilters,
    writeQuery,
} from "@/parts/search/search-text.ts";
import { enterTyped } from "@/ui/enter-typed.ts";
import type { Suggestion } from "./suggest.tsx";
import { useFocusRequests } from "./use-focus-requests.ts";
import { useSuggestions } from "./use-suggestions.ts";

/** A date filter that waits for its day, and the words to search for with it. */
type Undated = Omit<Filter, "value"> & { words: string };

export type QueryEditor = ReturnType<typeof useQueryEditor>;

export function useQueryEditor(query: Query, onSearch: (query: Query) => void) {
    const field = useRef<HTMLInputElement>(null);
    const [draft, setDraft] = useState(query);
    const [undated, setUndated] = useState<Undated | null>(null);
    const shown = writeQuery(query);
    useLayoutEffect(() => setDraft(readQuery(shown)), [shown]);
    const placeCaret = useCaret(field);
    useFocusRequests(field, (words, isEntered) => (isEntered ? submit(words) : write(words, words.length)));

    const focus = () => field.current?.focus();
    const search = (next: Query) => {
        suggestions.close();
        setDraft(next);
        onSearch(next);
    };
    const submit = (typed: string) => {
        const { filters, words } = readQuery(typed);
        search(withFilters({ ...draft, words }, filters));
    };
    /** Shows the words, and turns each complete filter among them into a chip. */
    const write = (words: string, caret: number) => {
        const taken = takeFilters(words, caret);
        if (taken.words !== field.current?.value) placeCaret(taken.caret);
        setDraft(withFilters({ ...draft, words: taken.words }, taken.filters));
        suggestions.look(taken.words, taken.caret);
    };
    const choose = ({ gives }: Suggestion) => {
        if ("search" in gives) return search(readQuery(gives.search));
        // The suggestion replaces the word at the caret.
        const { from, to, text: typed } = suggestions.typed ?? { from: 0, to: 0, text: "" };
        const [before, after] = [draft.words.slice(0, from), draft.words.slice(to).trimStart()];
        const words = (before + after).trim();
        if ("words" in gives) write(before + gives.words + after, from + gives.words.length);
        else if ("filter" in gives) search(withFilters({ ...draft, words }, [gives.filter]));
        else {
            suggestions.close();
            return setUndated({ operator: gives.day, isExcluded: typed.startsWith("-"), words });
        }
        focus();
    };
    const suggestions = useSuggestions(choose, (suggestion, typedSince) => {
        if (suggestion) choose(suggestion);
        else submit(draft.words);
        if (typedSince) replayAfterRender(field, typedSince);
    });
    return { field, draft, setDraft, suggestions, undated, setUndated, focus, search, submit, write, choose };
}

/** Returns a function that moves the caret after the next render, when the field has its new value. */
function useCaret(field: RefObject<HTMLInputElement | null>): (at: number) => void {
    const caret = useRef<number | null>(null);
    useLayoutEffect(() => {
        if (caret.current === null) return;
        field.current?.setSelectionRange(caret.current, caret.current);
        caret.current = null;
    });
    return (at) => {
        caret.current = at;
    };
}

/** Types into the field once it shows its new chip. Keys pressed until then are held back, to keep their order. */
function replayAfterRender(field: RefObject<HTMLInputElement | null>, typed: string): void {
    typeAhead();
    setTimeout(() => enterTyped(field.current, typed + takeTyped()));
}
