/**
 * Hides a backslash only if it prevents formatting, so that paths and regular expressions keep theirs.
 *
 * A character after an odd number of backslashes never formats. Whether it would have without them is known only after
 * the whole text has been read. `protocol/src/markdown/escapes.rs` applies the same rules.
 */

import { beginsBlock } from "./blocks.ts";
import { after, before, type Run, runOf } from "./emphasis.ts";
import { angleLink } from "./links.ts";
import { END, type Escape, type Piece } from "./pieces.ts";

/** Identical marks that would form one run without the backslashes between them. */
interface Group {
    readonly char: string;
    readonly end: number;
    canOpen: boolean;
    canClose: boolean;
    /** One of its marks is unpaired, so it could pair up with another such group. */
    isFree: boolean;
    /** One of its marks is paired. */
    isPaired: boolean;
    /** It lies inside a pair of the same mark. */
    readonly isEnclosed: boolean;
    readonly escapes: Escape[];
}

const LINK_END = /\]\\*\((?:https?:\/\/|mailto:)/gi;
/** Escapes that depend only on the adjacent characters: before an emoji's name or a link's URL. */
const LOCAL = /(?<![\p{L}\p{N}\\])\\+:[\w+-]{1,64}:|(?<=\])\\+\((?:[Hh][Tt][Tt][Pp][Ss]?:\/\/|mailto:)/uy;

function vanish(escaped: Escape): void {
    escaped.words = "\\".repeat(escaped.slashes >> 1);
}

/** Halves each run of backslashes that prevents formatting. */
export function settleEscapes(text: string, pieces: readonly Piece[], starts: readonly number[]): void {
    const ends = new Set(starts.filter((_, index) => pieces[index] === END));
    const links = new Set(starts.filter((_, index) => "link" in (pieces[index] as Piece)));
    // Brackets before this position could still become a link.
    const lastEnd = [...text.matchAll(LINK_END)].findLast(({ index }) => !ends.has(index))?.index ?? -1;
    const hasBackticks = text.indexOf("`") < text.lastIndexOf("`");
    let [depth, lineEnd, markEnd] = [0, -1, 0];
    pieces.forEach((piece, index) => {
        depth += piece === END ? -1 : "link" in piece ? 1 : 0;
        if (!("slashes" in piece)) return;
        const at = starts[index] as number;
        const sign = at + piece.slashes;
        if (at > lineEnd) {
            const begin = text.lastIndexOf("\n", at) + 1;
            lineEnd = text.indexOf("\n", at) >>> 0;
            const line = text.slice(begin, lineEnd);
            const first = /^[ \t]*[^ \t]*/.exec(line)?.[0] ?? "";
            markEnd = beginsBlock(first.replaceAll("\\", "") + line.slice(first.length)) ? begin + first.length : 0;
        }
        const char = text[sign] ?? "";
        const isBracket =
            char === "[" || char === "]" || (char === "!" && /^\\?\[/.test(text.slice(sign + 1, sign + 3)));
        LOCAL.lastIndex = at;
        if (
            (sign < markEnd && /[!-/:-@[-`{-~]/.test(char)) ||
            (isBracket && (depth || sign <= lastEnd || links.has(sign) || (char === "!" && links.has(sign + 1)))) ||
            (char === "`" && hasBackticks) ||
            (char === "<" && angleLink(text, sign)) ||
            LOCAL.test(text)
        ) {
            vanish(piece);
        }
    });
    settleMarks(groupsOf(text, pieces, starts));
}

function groupsOf(text: string, pieces: readonly Piece[], starts: readonly number[]): Group[] {
    const groups: Group[] = [];
    const depths: Record<string, number> = {};
    pieces.forEach((piece, index) => {
        const at = starts[index] as number;
        const char = "slashes" in piece ? text[at + piece.slashes] : "opens" in piece && piece.char;
        if (!char || !"*_~|".includes(char)) return;
        if (at >= (groups.at(-1)?.end ?? 0)) groups.push(groupAt(text, at, char, !!depths[char]));
        const group = groups.at(-1) as Group;
        if ("slashes" in piece) {
            group.escapes.push(piece);
            group.isFree ||= piece.slashes % 2 === 1;
            if (piece.slashes > 1 && piece.slashes % 2) {
                // A visible backslash counts as text, which the marks on either side could enclose.
                group.canOpen = group.canClose = true;
                group.isPaired ||= group.escapes.length > 1;
            }
            return;
        }
        const run = piece as Run;
        depths[char] = (depths[char] ?? 0) + run.opens.length - run.closes;
        group.isPaired ||= run.left < run.length;
        // An opening run that can also close would prefer to close an earlier pair.
        group.isFree ||= run.left > 0 || (run.canClose && run.opens.length > 0);
        group.canOpen ||= run.canOpen;
        group.canClose ||= run.canClose;
    });
    return groups;
}

function groupAt(text: string, at: number, char: string, isEnclosed: boolean): Group {
    let [begin, end] = [at, at];
    while (text[begin - 1] === char) begin--;
    let marks = at - begin;
    for (let next = at; text[next] === char || text[next] === "\\"; next++) {
        if (text[next] === char) [end, marks] = [next + 1, marks + 1];
    }
    const { canOpen, canClose } = runOf(char, before(text, begin), after(text, end));
    const isMark = marks > 1 || char === "*" || char === "_";
    const can = { canOpen: isMark && canOpen, canClose: isMark && canClose };
    return { char, end, ...can, isFree: false, isPaired: false, isEnclosed, escapes: [] };
}

function settleMarks(groups: readonly Group[]): void {
    const firstOpener: Record<string, number> = {};
    const lastCloser: Record<string, number> = {};
    for (const { char, end, isFree, canOpen, canClose } of groups) {
        if (isFree && canOpen) firstOpener[char] ??= end;
        if (isFree && canClose) lastCloser[char] = end;
    }
    for (const { char, end, canOpen, canClose, isPaired, isEnclosed, escapes } of groups) {
        const couldPair =
            (canOpen && (isEnclosed || end < (lastCloser[char] ?? 0))) ||
            (canClose && (isEnclosed || end > (firstOpener[char] ?? end)));
        for (const escaped of escapes) if (isPaired || (couldPair && escaped.slashes % 2)) vanish(escaped);
    }
}
