/** The token at the caret: a word, or a partly typed filter. */

import { OPERATORS, type Operator } from "@/parts/search/search-text.ts";

export interface CaretToken {
    readonly from: number;
    readonly to: number;
    readonly text: string;
}

/** Folds case and accents. */
export const plain = (name: string): string => name.normalize("NFKD").replace(/\p{M}/gu, "").toLowerCase();

/** The token around the caret, delimited by spaces outside quotes. */
export function tokenAt(words: string, caret: number): CaretToken {
    const before = words.slice(0, caret);
    const isQuoted = (before.match(/["“”„‟]/g)?.length ?? 0) % 2 === 1;
    const begun = before.match(isQuoted ? /\S*["“”„‟][^"“”„‟]*$/ : /\S*$/)?.[0] ?? "";
    const from = caret - begun.length;
    const to = caret + (words.slice(caret).match(/^\S*/)?.[0].length ?? 0);
    return { from, to, text: words.slice(from, to) };
}

interface Begun {
    readonly operator: Operator;
    /** The value typed so far, normalised for comparison. */
    readonly prefix: string;
    readonly isExcluded: boolean;
}

export function filterIn(typed: string): Begun | null {
    const [, minus, name = "", value = ""] = typed.match(/^(-?)(\w+):["“”„‟]?[@#]?([^"“”„‟]*)/) ?? [];
    const operator = OPERATORS.find((one) => one === name.toLowerCase());
    return operator ? { operator, prefix: plain(value), isExcluded: minus === "-" } : null;
}
