import { type RefObject, useCallback, useMemo, useRef, useState } from "react";
import type { Key } from "@/lib/text/text.ts";
import type { Format } from "./formats.ts";

/** The interface that the tools use for both the Markdown textarea and the rich text editor. */
export interface Field {
    readonly element: HTMLElement;
    focus(): void;
    /** Selects a range of the Markdown, and takes the focus. */
    select(from: number, to: number): void;
    /** The text around the caret and the caret's offset in it; null with a selection, or where nothing is suggested. */
    caret(): { text: string; at: number } | null;
    hasSelection(): boolean;
    /** Whether the caret is in a code block, where Enter starts a new line instead of sending. */
    isInCode(): boolean;
    /** Whether an IME composition is in progress. */
    isComposing(): boolean;
    /** Replaces a range of the text returned by `caret`, as if typed. */
    replace(from: number, to: number, words: string): void;
    /** Replaces the selection, as if typed. */
    insert(words: string): void;
    /** Inserts one line key by key, so that rich text applies the marks in it. */
    type(words: string): void;
    format(format: Format): void;
    /** Starts a new line, continuing the current list or quote. */
    breakLine(): void;
    /** Replaces the whole text. */
    put(text: string): void;
}

export interface Selected {
    readonly from: number;
    readonly to: number;
}

/** The text being written, as Markdown, and the field that shows it. */
export interface Writing {
    readonly text: string;
    readonly field: RefObject<Field | null>;
    /** The selection to carry over when a focused field switches between Markdown and rich text. */
    readonly handover: RefObject<Selected | null>;
    /** The formats active at the caret; null in Markdown, where the marks show them. */
    readonly held: readonly Key[] | null;
    /** The text right now; `text` is that of the last render. */
    current(): string;
    /** Replaces the whole text. */
    put(text: string): void;
    /** Called by the field after its text has changed. */
    typed(text: string): void;
    hold(formats: readonly Key[] | null): void;
}

export function useWriting(initial: string, onChange?: (text: string) => void): Writing {
    const field = useRef<Field>(null);
    const handover = useRef<Selected>(null);
    const [text, setText] = useState(initial);
    const latest = useRef(initial);
    const current = useCallback(() => latest.current, []);
    const typed = useCallback(
        (next: string) => {
            latest.current = next;
            setText(next);
            onChange?.(next);
        },
        [onChange],
    );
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
        () => ({ field, handover, text, held, current, put, typed, hold }),
        [text, held, current, put, typed, hold],
    );
}
