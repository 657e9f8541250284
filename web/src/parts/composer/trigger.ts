/** Detects whether the word at the caret starts a mention, a room, an emoji or a command. */

import { codeRanges } from "@/parts/markdown/positions.ts";

export interface Trigger {
    readonly kind: "@" | "#" | ":" | "/";
    readonly query: string;
    /** The offset of the trigger character. */
    readonly from: number;
}

/** Letters of any script, plus the other characters in usernames and emoji names. */
const WORD = /(?:^|[\s([{"'*_~|>])([@#:])([\p{L}\p{M}\p{N}_.+-]*)$/u;
const WORD_MAX = 40;
/** `:)` and `:D` do not open suggestions. */
const EMOJI_MIN = 2;

export function triggerAt(text: string, caret: number): Trigger | null {
    if (caret <= WORD_MAX && /^\/[a-z0-9_-]*$/.test(text.slice(0, caret)))
        return { kind: "/", query: text.slice(1, caret), from: 0 };
    const found = WORD.exec(text.slice(Math.max(0, caret - WORD_MAX), caret));
    if (!found) return null;
    const [, kind, query = ""] = found;
    if (kind === ":" && query.length < EMOJI_MIN) return null;
    const from = caret - query.length - 1;
    if (text.includes("`") || text.includes("~~~")) {
        if (codeRanges(text).some(([begin, end]) => from >= begin && caret <= end)) return null;
    }
    return { kind: kind as Trigger["kind"], query, from };
}
