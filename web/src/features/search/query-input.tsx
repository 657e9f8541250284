import type { KeyboardEvent } from "react";
import { text } from "@/lib/text/text.ts";
import { type Filter, TEXT_MAX } from "@/parts/search/search-text.ts";
import { logicalKey } from "@/ui/logical-key.ts";
import { chipsBeside } from "./filter-chips.tsx";
import type { QueryEditor } from "./use-query-editor.ts";

interface QueryInputProps {
    editor: QueryEditor;
    /** The id of the list of suggestions. */
    listId: string;
    isWrong: boolean;
    describedBy: string | undefined;
    onRemove: (filter: Filter) => void;
    /** Moves the focus to the results. */
    onLeave: () => void;
}

/** The text input of the search field. It keeps the focus while its keys move through the suggestions. */
export function QueryInput({ editor, listId, isWrong, describedBy, onRemove, onLeave }: QueryInputProps) {
    const { field, draft, setDraft, suggestions } = editor;
    const write = ({ value, selectionStart }: HTMLInputElement) => editor.write(value, selectionStart ?? value.length);
    const onKeyDown = (event: KeyboardEvent<HTMLInputElement>) => {
        if (event.nativeEvent.isComposing || suggestions.onKeyDown(event)) return;
        const input = event.currentTarget;
        const isAtStart = input.selectionStart === 0 && input.selectionEnd === 0;
        const last = draft.filters.at(-1);
        if (event.key === "Backspace" && isAtStart && last) onRemove(last);
        else if (logicalKey(event.key) === "ArrowLeft" && isAtStart && last) chipsBeside(input).at(-1)?.focus();
        else if (event.key === "ArrowDown") onLeave();
        else return;
        event.preventDefault();
    };
    return (
        <input
            ref={field}
            role="combobox"
            aria-label={text("search.field")}
            aria-autocomplete="list"
            aria-expanded={suggestions.items.length > 0}
            aria-controls={suggestions.items.length ? listId : undefined}
            aria-activedescendant={suggestions.active >= 0 ? `${listId}-${suggestions.active}` : undefined}
            aria-invalid={isWrong || undefined}
            aria-describedby={isWrong ? describedBy : undefined}
            placeholder={draft.filters.length ? "" : text("search.field")}
            enterKeyHint="search"
            autoComplete="off"
            autoCapitalize="none"
            spellCheck={false}
            maxLength={TEXT_MAX}
            value={draft.words}
            onInput={({ currentTarget, nativeEvent }) => {
                // Changing the text during a composition would disturb the input method.
                if ((nativeEvent as InputEvent).isComposing) setDraft({ ...draft, words: currentTarget.value });
                else write(currentTarget);
            }}
            onCompositionEnd={({ currentTarget }) => write(currentTarget)}
            onKeyDown={onKeyDown}
        />
    );
}
