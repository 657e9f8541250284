import type { FieldProps } from "./field-props.ts";
import { formatFor } from "./formats.ts";
import type { Suggestions } from "./use-suggestions.tsx";
import type { Field, Writing } from "./use-writing.ts";

type FieldKeys = Pick<FieldProps, "onSubmit" | "onKeyDown">;

/** The keydown handler shared by Markdown and rich text. */
export function fieldKeys(writing: Writing, suggestions: Suggestions, { onSubmit, onKeyDown }: FieldKeys) {
    return (event: KeyboardEvent) => {
        const field = writing.field.current;
        // Enter also confirms an IME composition.
        if (!field || event.isComposing || event.keyCode === 229) return;
        if (suggestions.onKeyDown(event)) return;
        onKeyDown(event);
        if (event.defaultPrevented) return;
        const format = formatFor(event, field.hasSelection());
        if (format) field.format(format);
        else if (event.key !== "Enter" || event.altKey) return;
        else if (isNewLine(event, field)) field.breakLine();
        else onSubmit();
        event.preventDefault();
        event.stopPropagation();
    };
}

/** Shift-Enter, Enter in a code block, and Enter on a touch screen, where a button sends instead. */
function isNewLine(event: KeyboardEvent, field: Field): boolean {
    if (event.shiftKey) return true;
    if (event.ctrlKey || event.metaKey) return false;
    return matchMedia("(hover: none) and (pointer: coarse)").matches || field.isInCode();
}
