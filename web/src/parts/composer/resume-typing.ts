import type { TempField } from "@/lib/temp-field.ts";
import type { Writing } from "./use-writing.ts";

/** Takes over from the temporary field: appends `words` and takes the focus. */
export function resumeTyping(writing: Writing, words: string, { isLeft, area }: TempField): void {
    const field = writing.field.current;
    const isTyped = !isLeft && !words.includes("\n");
    if (words && !isTyped) writing.put(writing.current() + words);
    if (isLeft || !field) return;
    if (area.inputMode === "none" && !area.value) keepKeyboardDown(field.element);
    const end = writing.current().length;
    field.select(end, end);
    if (words && isTyped) field.type(words);
}

/** On a phone the keyboard would cover a thread that was opened to be read: it comes up with the first touch. */
function keepKeyboardDown(element: HTMLElement): void {
    if (!matchMedia("(hover: none)").matches) return;
    const ends = new AbortController();
    const end = () => {
        ends.abort();
        element.removeAttribute("inputmode");
        // Only a field that gains the focus raises the keyboard.
        element.blur();
    };
    element.inputMode = "none";
    for (const name of ["pointerdown", "blur"]) element.addEventListener(name, end, { signal: ends.signal });
}
