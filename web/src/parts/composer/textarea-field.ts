/** Implements `Field` for the Markdown textarea. */

import { type Change, continued, replaced } from "./edits.ts";
import { isInFence } from "./fences.ts";
import type { Field, Selected } from "./use-writing.ts";

export function textareaField(element: HTMLTextAreaElement, typed: (text: string) => void): Field {
    const change = (change: Change) => {
        insert(element, change);
        typed(element.value);
    };
    const type = (words: string) => change((now) => replaced(now.from, now.to, words)(now));
    return {
        element,
        focus: () => element.focus(),
        select: (from, to) => {
            element.focus({ preventScroll: true });
            element.setSelectionRange(from, to);
        },
        caret: () => {
            const { value: text, selectionStart: at, selectionEnd } = element;
            return at === selectionEnd ? { text, at } : null;
        },
        hasSelection: () => element.selectionStart !== element.selectionEnd,
        isInCode: () => isInFence(element.value, element.selectionStart),
        isComposing: () => element.dataset.ime === "compositionstart",
        replace: (from, to, words) => change(replaced(from, to, words)),
        insert: type,
        type,
        format: (format) => change(format.change),
        breakLine: () => change(continued),
        put: (text) => {
            element.value = text;
        },
    };
}

/** The selection of a focused textarea; otherwise null. */
export const selectionIn = (area: HTMLTextAreaElement | null): Selected | null =>
    area && document.activeElement === area ? { from: area.selectionStart, to: area.selectionEnd } : null;

function insert(field: HTMLTextAreaElement, change: Change): void {
    const { value: text, selectionStart, selectionEnd } = field;
    const next = change({ text, from: selectionStart, to: selectionEnd });
    let begin = 0;
    while (begin < text.length && text[begin] === next.text[begin]) begin++;
    let end = 0;
    const endMax = Math.min(text.length, next.text.length) - begin;
    while (end < endMax && text.at(-1 - end) === next.text.at(-1 - end)) end++;
    const words = next.text.slice(begin, next.text.length - end);
    field.focus();
    if (next.text !== text) {
        field.setSelectionRange(begin, text.length - end);
        // execCommand is deprecated, but it is the only way to keep the browser's undo history.
        const isTyped = words ? document.execCommand("insertText", false, words) : document.execCommand("delete");
        if (!isTyped || field.value !== next.text) field.value = next.text;
    }
    field.setSelectionRange(next.from, next.to);
}
