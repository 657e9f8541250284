/** The formats that have a button or a shortcut. */

import { Bold, Code, Italic, Link, List, ListOrdered, type LucideIcon, Strikethrough, TextQuote } from "lucide-react";
import type { Key } from "@/lib/text/text.ts";
import { type Change, coded, linked, marked, prefixed } from "./edits.ts";

export interface Format {
    name: Key;
    Icon: LucideIcon;
    change: Change;
    /** With Ctrl or Cmd; a capital letter also takes Shift. */
    key: string;
}

export const FORMATS: readonly Format[] = [
    { name: "composer.strong", Icon: Bold, change: marked("**"), key: "b" },
    { name: "composer.emphasis", Icon: Italic, change: marked("*"), key: "i" },
    { name: "composer.strike", Icon: Strikethrough, change: marked("~~"), key: "X" },
    { name: "composer.code", Icon: Code, change: coded, key: "e" },
    { name: "composer.link", Icon: Link, change: linked, key: "k" },
    { name: "composer.quote", Icon: TextQuote, change: prefixed("> "), key: "9" },
    { name: "composer.list", Icon: List, change: prefixed("- "), key: "8" },
    { name: "composer.numbers", Icon: ListOrdered, change: prefixed("1. "), key: "7" },
];

const isMac = /Mac|iPhone|iPad/.test(navigator.userAgent);

export function shortcutOf({ key }: Format): string {
    const isShifted = /[A-Z0-9]/.test(key);
    if (isMac) return `${isShifted ? "⇧" : ""}⌘${key.toUpperCase()}`;
    return `Ctrl ${isShifted ? "Shift " : ""}${key.toUpperCase()}`;
}

export function formatFor(event: KeyboardEvent, isSelected: boolean): Format | undefined {
    if (event.altKey || !(isMac ? event.metaKey : event.ctrlKey)) return undefined;
    // Matched by physical key: with Shift, a digit key produces a different character on each layout.
    const digit = /^Digit(\d)$/.exec(event.code)?.[1];
    const key = digit ?? (event.shiftKey ? event.key.toUpperCase() : event.key.toLowerCase());
    if (digit && !event.shiftKey) return undefined;
    // Without a selection, Ctrl-K opens the room switcher.
    if (key === "k" && !isSelected) return undefined;
    return FORMATS.find((format) => format.key === key);
}
