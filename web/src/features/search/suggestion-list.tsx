import { useLayoutEffect, useRef } from "react";
import { text } from "@/lib/text/text.ts";
import css from "./search-field.module.css";
import type { Suggestion } from "./suggest.tsx";

interface SuggestionListProps {
    id: string;
    items: readonly Suggestion[];
    active: number;
    onChoose: (suggestion: Suggestion) => void;
    onPoint: (at: number) => void;
}

/** The suggestions below the search field, which keeps the focus and handles the keys. */
export function SuggestionList({ id, items, active, onChoose, onPoint }: SuggestionListProps) {
    const list = useRef<HTMLDivElement>(null);
    useLayoutEffect(() => {
        list.current?.children[active]?.scrollIntoView({ block: "nearest" });
    }, [active]);
    if (!items.length) return null;
    return (
        <div ref={list} id={id} role="listbox" aria-label={text("search.suggestions")} className={css.list}>
            {items.map((item, at) => (
                // biome-ignore lint/a11y/useKeyWithClickEvents: the field has the focus, and deals with the keys
                // biome-ignore lint/a11y/useFocusableInteractive: as above
                <div
                    key={item.key}
                    id={`${id}-${at}`}
                    role="option"
                    aria-selected={at === active}
                    onPointerDown={(event) => event.preventDefault()}
                    onPointerMove={() => at !== active && onPoint(at)}
                    onClick={() => onChoose(item)}
                >
                    <span className={css.icon} aria-hidden="true">
                        {item.icon}
                    </span>
                    <bdi>{item.label}</bdi>
                    {item.note && <small>{item.note}</small>}
                </div>
            ))}
        </div>
    );
}
