import { type KeyboardEvent, useEffect, useLayoutEffect, useState } from "react";
import { takeTyped, typeAhead } from "@/lib/typed-ahead.ts";
import { type CaretToken, filterIn, tokenAt } from "./caret-token.ts";
import { type Suggested, type Suggestion, suggest } from "./suggest.tsx";

const DEBOUNCE_MS = 120;
/** How long Enter waits for the server. Less than the time for which keys typed after it are held back. */
const WAIT_MS_MAX = 3_500;

/** Enter completes a filter with its first suggestion, and searches for other text as typed. */
function firstOf(typed: CaretToken | null, [item]: readonly Suggestion[]): number {
    return typed && filterIn(typed.text) && item && "filter" in item.gives ? 0 : -1;
}

export interface Suggestions {
    readonly items: readonly Suggestion[];
    /** The index of the suggestion that Enter chooses; -1 for none. */
    readonly active: number;
    readonly typed: CaretToken | null;
    /** Call after each input, with the text and the caret's offset. */
    look(words: string, caret: number): void;
    point(at: number): void;
    close(): void;
    /** Returns whether the list handled the key. */
    onKeyDown(event: KeyboardEvent): boolean;
}

interface Shown {
    readonly typed: CaretToken;
    readonly items: readonly Suggestion[];
    /** Fetches more suggestions from the server. */
    readonly later?: Suggested["later"];
}

/**
 * Suggestions for the text being typed. The focus stays in the field.
 *
 * Enter waits while the server may still return a better completion. `chooseLate` then receives the best one (none on a
 * timeout) and the text typed meanwhile.
 */
export function useSuggestions(
    choose: (suggestion: Suggestion) => void,
    chooseLate: (suggestion: Suggestion | undefined, typedSince: string) => void,
): Suggestions {
    const [shown, setShown] = useState<Shown | null>(null);
    /** The key of the selected suggestion, so that late results do not move the selection. */
    const [pointed, setPointed] = useState<string | null>(null);
    const [waiting, setWaiting] = useState<"answer" | "overdue" | null>(null);

    useEffect(() => {
        if (!shown?.later) return;
        const { typed, later } = shown;
        const gone = new AbortController();
        const add = async () => {
            // Keep the local suggestions if the request fails.
            const items = await later(gone.signal).catch(() => shown.items);
            // Effects are cleaned up after the next paint, so an answer for earlier letters can still get here.
            setShown((now) => (now === shown ? { typed, items } : now));
        };
        const timer = setTimeout(add, DEBOUNCE_MS);
        return () => {
            clearTimeout(timer);
            gone.abort();
        };
    }, [shown]);

    const { typed = null, items = [] } = shown ?? {};
    const first = firstOf(typed, items);
    const pointedAt = items.findIndex(({ key }) => key === pointed);
    const active = pointedAt >= 0 ? pointedAt : first;
    const point = (at: number) => setPointed(items[at]?.key ?? null);
    const close = () => {
        setShown(null);
        setWaiting(null);
    };

    useEffect(() => {
        if (waiting !== "answer") return;
        const timer = setTimeout(() => setWaiting("overdue"), WAIT_MS_MAX);
        return () => clearTimeout(timer);
    }, [waiting]);
    useLayoutEffect(() => {
        if (!waiting || (waiting === "answer" && shown?.later)) return;
        setWaiting(null);
        chooseLate(waiting === "answer" ? items[active] : undefined, takeTyped());
    });

    /** Whether the first suggestion completes a filter, and is not simply what was typed. */
    const isGuess = () => {
        const gives = items[first]?.gives;
        const value = gives && "filter" in gives ? gives.filter.value : undefined;
        const filter = typed && filterIn(typed.text);
        return filter && pointedAt < 0 && value !== filter.prefix;
    };
    return {
        items,
        active,
        typed,
        close,
        point,
        look(words, caret) {
            const next = tokenAt(words, caret);
            const { now, later } = suggest(next, words);
            setShown({ typed: next, items: now, later });
            setPointed(null);
            setWaiting(null);
        },
        onKeyDown(event) {
            const { key } = event;
            const isTaking = key === "Enter" || (key === "Tab" && !event.shiftKey && items.length > 0);
            const mustWait = isTaking && shown?.later && isGuess();
            if ((!items.length && !mustWait) || event.ctrlKey || event.metaKey || event.altKey) return false;
            const chosen = items[active];
            // Moving past either end returns to the typed text.
            if (key === "ArrowDown") point(active + 1 < items.length ? active + 1 : first);
            else if (key === "ArrowUp") point(active > first ? active - 1 : items.length - 1);
            else if (key === "Escape") close();
            else if (mustWait) {
                typeAhead();
                setWaiting("answer");
            } else if (chosen && isTaking) choose(chosen);
            else return false;
            event.preventDefault();
            event.stopPropagation();
            return true;
        },
    };
}
