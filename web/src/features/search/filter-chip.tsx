import { X } from "lucide-react";
import type { KeyboardEvent } from "react";
import { text } from "@/lib/text/text.ts";
import type { Filter } from "@/parts/search/search-text.ts";
import css from "./filter-chip.module.css";
import { FilterLabel } from "./filter-label.tsx";

interface FilterChipProps {
    filter: Filter;
    /** The server rejected this filter. */
    isWrong?: boolean;
    onRemove: () => void;
    onKeyDown?: (event: KeyboardEvent<HTMLButtonElement>) => void;
}

/** A search filter. Clicking it removes it. */
export function FilterChip({ filter, isWrong, onRemove, onKeyDown }: FilterChipProps) {
    return (
        <button
            type="button"
            className={css.chip}
            data-filter
            data-wrong={isWrong || undefined}
            onClick={onRemove}
            onKeyDown={onKeyDown}
        >
            <FilterLabel filter={filter} />
            <span className="visually-hidden">, {text("search.remove")}</span>
            <X size={14} aria-hidden="true" />
        </button>
    );
}
