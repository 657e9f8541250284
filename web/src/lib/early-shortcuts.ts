/** The shortcuts that open a field. They work, and text typed after them is kept, before that field has loaded. */

import { typeAhead } from "./typed-ahead.ts";

const isMac = /Mac|iPhone|iPad/.test(navigator.userAgent);

const isLetter = (event: KeyboardEvent, letter: string): boolean =>
    event.key.toLowerCase() === letter && !event.altKey && !event.shiftKey;

/** Ctrl-K or ⌘K. */
export const opensSwitcher = (event: KeyboardEvent): boolean =>
    isLetter(event, "k") && (event.ctrlKey || event.metaKey);

/** The browser's find shortcut. On a Mac, Ctrl-F moves the caret instead. */
export const opensSearch = (event: KeyboardEvent): boolean =>
    isLetter(event, "f") && event.metaKey === isMac && event.ctrlKey !== isMac;

let early: KeyboardEvent | null = null;

const stopListening = () => removeEventListener("keydown", keep);

function keep(event: KeyboardEvent): void {
    const isOpening = opensSwitcher(event) || (location.pathname.startsWith("/rooms/") && opensSearch(event));
    if (event.defaultPrevented || !isOpening) return;
    event.preventDefault();
    early = event;
    typeAhead();
    // If the field never loads, the next press reaches the browser.
    stopListening();
}

/** Buffers the first of these shortcuts until shortcuts.ts has loaded. */
export function keepOpeningKey(): () => void {
    addEventListener("keydown", keep);
    return stopListening;
}

/** Returns the buffered shortcut and stops listening, since the caller takes over. */
export function takeOpeningKey(): KeyboardEvent | null {
    stopListening();
    const key = early;
    early = null;
    return key;
}
