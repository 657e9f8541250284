import { Fragment, type ReactNode } from "react";
import { type Key, text } from "./text.ts";

/** A text in which some placeholders are filled with elements, in the language's word order. */
export function rich(key: Key, elements: Record<string, ReactNode>, values: Record<string, number> = {}): ReactNode[] {
    const names = Object.keys(elements);
    const marks = Object.fromEntries(names.map((name, at) => [name, `\u0000${at}\u0000`]));
    return text(key, { ...values, ...marks })
        .split("\u0000")
        .map((part, at) => (at % 2 ? <Fragment key={part}>{elements[names[Number(part)] ?? ""]}</Fragment> : part));
}
