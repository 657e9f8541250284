import type { KeyboardEvent } from "react";
import { type Filter, writeFilter } from "@/parts/search/search-text.ts";
import { logicalKey } from "@/ui/logical-key.ts";
import { FilterChip } from "./filter-chip.tsx";

interface FilterChipsProps {
    filters: readonly Filter[];
    /** The filter that the server rejected. */
    wrong: Filter | null;
    onRemove: (filter: Filter) => void;
    /** Called when the arrow keys move past the last chip. */
    onLeave: () => void;
}

/** The chips in the same search field as `element`. */
export const chipsBeside = (element: HTMLElement): HTMLElement[] => [
    ...(element.closest("form")?.querySelectorAll<HTMLElement>("[data-filter]") ?? []),
];

/** The filters in the search field. Arrow keys move between them, and Backspace or Delete removes one. */
export function FilterChips({ filters, wrong, onRemove, onLeave }: FilterChipsProps) {
    const onKeyDown = (event: KeyboardEvent<HTMLButtonElement>, filter: Filter) => {
        const chips = chipsBeside(event.currentTarget);
        const at = chips.indexOf(event.currentTarget);
        const key = logicalKey(event.key);
        if (key === "ArrowLeft") chips[at - 1]?.focus();
        else if (key === "ArrowRight" && at === chips.length - 1) onLeave();
        else if (key === "ArrowRight") chips[at + 1]?.focus();
        else if (key === "Backspace" || key === "Delete") onRemove(filter);
        else return;
        event.preventDefault();
    };
    return filters.map((filter) => (
        <FilterChip
            key={writeFilter(filter)}
            filter={filter}
            isWrong={wrong !== null && writeFilter(wrong) === writeFilter(filter)}
            onRemove={() => onRemove(filter)}
            onKeyDown={(event) => onKeyDown(event, filter)}
        />
    ));
}
