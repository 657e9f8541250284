import { type RefObject, useCallback, useMemo, useRef, useState } from "react";
import type { Key } from "@/lib/text/text.ts";
import type { Format } from "./formats.ts";

/** What the tools around a field ask of it, whether Markdown is written there or rich text. */
export interface Field {
    readonly element: HTMLElement;
    focus(): void;
    /** Selects a part of the Markdown, and takes the focus. */
    select(from: number, to: number): void;
    /** The words around the caret, and where it is in them; null where something is selected, or nothing to suggest. */
    caret(): { text: string; at: number } | null;
    hasSelection(): boolean;
    /** Whether the caret is in a block of code, where Enter begins a line and sends nothing. */
    isInCode(): boolean;
    /** Whether an input method is in the middle of a word. */
    isComposing(): boolean;
    /** Puts words in the place of others beside the caret, as if they had been typed. */
    replace(from: number, to: number, words: string): void;
    /** The same with what is selected. */
    insert(words: string): void;
    /** Inserts one line key by key, so that rich text applies the marks in it. */
    type(words: string): void;
    format(format: Format): void;
    /** A new line, which goes on with the list or quote it comes from. */
    breakLine(): void;
    /** Puts another text in place of all. */
    put(text: string): void;
}

export interface Selected {
    readonly from: number;
    readonly to: number;
}

/** What somebody writes, as Markdown, and the field it stands in. */
export interface Writing {
    readonly text: string;
    readonly field: RefObject<Field | null>;
    /** What was selected in a field that gives way to another while somebody writes there. */
    readonly left: RefObject<Selected | null>;
    /** The formats that hold at the caret; null where the text shows them by its marks. */
    readonly held: readonly Key[] | null;
    /** The text at this moment; `text` is that of the last drawing. */
    current(): string;
    /** Puts another text in its place. */
    put(text: string): void;
    /** To be called when the field has changed by itself. */
    typed(text: string): void;
    hold(formats: readonly Key[] | null): void;
}

export function useWriting(initial: string): Writing {
    const field = useRef<Field>(null);
    const left = useRef<Selected>(null);
    const [text, setText] = useState(initial);
    const latest = useRef(initial);
    const typed = useCallback((next: string) => {
        latest.current = next;
        setText(next);
    }, []);
    const [held, setHeld] = useState<readonly Key[] | null>(null);
    const put = useCallback(
        (next: string) => {
            field.current?.put(next);
            typed(next);
        },
        [typed],
    );
    const hold = useCallback(
        (next: readonly Key[] | null) => setHeld((before) => (String(before) === String(next) ? before : next)),
        [],
    );
    return useMemo(
        () => ({ field, left, text, held, current: () => latest.current, put, typed, hold }),
        [text, held, put, typed, hold],
    );
}
