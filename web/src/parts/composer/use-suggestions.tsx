import type { RoomId } from "@hubbub/sdk";
import { type ReactNode, useEffect, useId, useLayoutEffect, useMemo, useRef } from "react";
import { useValue } from "@/lib/client.ts";
import { text } from "@/lib/text/text.ts";
import { position } from "@/ui/position.ts";
import { type Suggestion, suggest } from "./suggest.tsx";
import { activeOf, isOpen, Suggester } from "./suggester.ts";
import css from "./suggestions.module.css";
import type { Writing } from "./use-writing.ts";

export interface Suggestions {
    /** A popover next to the field. */
    list: ReactNode;
    /** ARIA attributes for the field. */
    attributes: Record<string, string | undefined>;
    /** Whether the key was meant for the list. */
    onKeyDown(event: KeyboardEvent): boolean;
    /** To be called when the caret may have moved. */
    look(): void;
    close(): void;
}

/** People, rooms and emoji for the word at the caret, chosen with the arrows while the focus stays in the field. */
export function useSuggestions(writing: Writing, room: RoomId): Suggestions {
    const id = useId();
    const { field } = writing;
    const suggester = useMemo(
        () =>
            new Suggester(
                () => field.current,
                (trigger) => suggest(trigger, room),
            ),
        [field, room],
    );
    const offer = useValue(suggester.offer);
    const { look, close, choose, pick, settle } = suggester;

    // The word may have been started before the tools loaded.
    useEffect(() => {
        if (field.current?.element === document.activeElement) look();
    }, [field, look]);
    useLayoutEffect(
        () => () => {
            settle();
            close();
        },
        [settle, close],
    );

    const shown = isOpen(offer) ? offer : null;
    const active = shown ? activeOf(shown) : 0;
    return {
        look,
        close: suggester.blur,
        onKeyDown(event) {
            if (!suggester.takes(event)) return false;
            event.preventDefault();
            event.stopPropagation();
            return true;
        },
        attributes: {
            "aria-autocomplete": "list",
            "aria-haspopup": "listbox",
            "aria-controls": shown ? id : undefined,
            "aria-activedescendant": shown ? `${id}-${active}` : undefined,
        },
        list: shown && (
            <List id={id} items={shown.items} active={active} field={field} onChoose={choose} onPoint={pick} />
        ),
    };
}

interface ListProps {
    id: string;
    items: readonly Suggestion[];
    active: number;
    field: Writing["field"];
    onChoose: (item: Suggestion) => void;
    onPoint: (item: Suggestion) => void;
}

function List({ id, items, active, field, onChoose, onPoint }: ListProps) {
    const box = useRef<HTMLDivElement>(null);
    useLayoutEffect(() => {
        const { current } = box;
        const anchor = field.current?.element.closest("[data-field]");
        if (!current || !anchor) return;
        current.style.width = `${Math.min(anchor.clientWidth, 460)}px`;
        if (!current.matches(":popover-open")) current.showPopover?.();
        position(current, anchor.getBoundingClientRect(), "below", "start");
    });
    useLayoutEffect(() => {
        box.current?.children[active]?.scrollIntoView({ block: "nearest" });
    }, [active]);
    return (
        <div
            ref={box}
            id={id}
            popover="manual"
            role="listbox"
            aria-label={text("composer.suggestions")}
            className={css.list}
        >
            {items.map((item, at) => (
                // biome-ignore lint/a11y/useKeyWithClickEvents: the field has the focus, and handles the keys
                // biome-ignore lint/a11y/useFocusableInteractive: as above
                <div
                    key={item.key}
                    id={`${id}-${at}`}
                    role="option"
                    aria-selected={at === active}
                    className={css.item}
                    onPointerDown={(event) => event.preventDefault()}
                    onPointerMove={() => at !== active && onPoint(item)}
                    onClick={() => onChoose(item)}
                >
                    <span className={css.icon} aria-hidden="true">
                        {item.icon}
                    </span>
                    <span className={css.label}>{item.label}</span>
                    {item.note && <span className={css.note}>{item.note}</span>}
                </div>
            ))}
        </div>
    );
}
