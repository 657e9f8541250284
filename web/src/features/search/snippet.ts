/** Builds a result's snippet: the text around the matches, without Markdown syntax. */

import { type Line, readBlocks } from "@/parts/markdown/blocks.ts";
import { END, readPieces } from "@/parts/markdown/inline.ts";
import { joined } from "@/parts/markdown/parse.ts";
import { positionsOf } from "@/parts/markdown/positions.ts";

/** A segment of a message. For people, rooms and emoji, `text` is the id or name. */
export interface Piece {
    readonly kind: "words" | "code" | "spoiler" | "user" | "room" | "role" | "emoji";
    readonly text: string;
    readonly isFound: boolean;
}

interface Run {
    readonly kind: Piece["kind"];
    readonly text: string;
    /** The offset in the message. */
    readonly at: number;
}

/** Pairs of start and end offsets. */
export type Ranges = readonly (readonly number[])[];
type Range = readonly [from: number, to: number];

/** Longest snippet: five lines of a narrow pane. */
const SHOWN_MAX = 240;
/** The most characters shown before the first match. */
const BEFORE_MAX = 60;
/** The estimated length of a rendered name. */
const NAME_LENGTH = 8;
/** The most matches considered when choosing the excerpt. */
const FOUND_MAX = 100;

/** `found` is in characters, as the server counts them. */
export function snippetOf(text: string, found: Ranges): Piece[] {
    return cut(piecesOf(text, runsOf(text), inUnits(text, found)));
}

/** Converts ranges from code points to UTF-16 code units. */
function inUnits(text: string, ranges: Ranges): Range[] {
    const units = [0];
    for (const letter of text) units.push((units.at(-1) ?? 0) + letter.length);
    const unitOf = (at = 0) => units[at] ?? text.length;
    return ranges.map(([from, to]) => [unitOf(from), unitOf(to)]);
}

/** The message's visible text runs, in order. */
function runsOf(text: string): Run[] {
    const runs: Run[] = [];
    const read = (lines: readonly Line[]) => {
        runs.push(...runsIn(lines));
        return null;
    };
    readBlocks<null>(text, {
        words: read,
        cells: (line) => [read([line])],
        code: (lines) => {
            for (const { text, at } of lines) runs.push({ kind: "code", text, at });
            return "";
        },
    });
    // The parser may emit a block before the paragraph above it.
    return runs.filter((run) => run.text).sort((one, other) => one.at - other.at);
}

function runsIn(lines: readonly Line[]): Run[] {
    const run = joined(lines);
    const placeOf = positionsOf(lines);
    const { pieces, starts } = readPieces(run);
    const runs: Run[] = [];
    const holding: string[] = [];
    /** One run per line, because in a quote the lines are also separated by markers. */
    const add = (kind: Run["kind"], words: string, start: number) => {
        const shown = kind === "words" && holding.includes("spoiler") ? "spoiler" : kind;
        let at = start;
        for (const line of words.split("\n")) {
            runs.push({ kind: shown, text: line, at: placeOf(at) });
            at += line.length + 1;
        }
    };
    for (const [index, piece] of pieces.entries()) {
        const start = starts[index] ?? 0;
        if (piece === END) holding.pop();
        else if ("words" in piece) add("words", piece.words, start);
        else if ("link" in piece) holding.push("link");
        else if ("opens" in piece) {
            holding.length -= piece.closes;
            add("words", piece.char.repeat(piece.left), start);
            holding.push(...piece.opens.toReversed());
        } else if (piece.type === "code") {
            const length = (starts[index + 1] ?? run.length) - start;
            add("code", piece.text, start + Math.floor((length - piece.text.length) / 2));
        } else if (piece.type === "link") {
            const [words = ""] = piece.children;
            add("words", String(words), start + (run[start] === "<" ? 1 : 0));
        } else if (piece.type === "everyone") add("words", piece.word, start);
        else if (piece.type === "emoji") add("emoji", piece.name, start);
        else if ("id" in piece) add(piece.type, piece.id, start);
    }
    return runs;
}

const isWritten = ({ kind }: Pick<Piece, "kind">): boolean => kind === "words" || kind === "code";

/** Splits runs at match boundaries. */
function piecesOf(text: string, runs: readonly Run[], found: readonly Range[]): Piece[] {
    const pieces: Piece[] = [];
    let end = 0;
    for (const { kind, text: words, at } of runs) {
        if (text.slice(end, at).includes("\n")) pieces.push({ kind: "words", text: "\n", isFound: false });
        end = at + words.length;
        const here = found.filter(([from, to]) => to > at && from < end);
        if (!isWritten({ kind })) {
            // Highlighting a spoiler would reveal that it matches.
            pieces.push({ kind, text: words, isFound: kind !== "spoiler" && here.length > 0 });
            continue;
        }
        let last = 0;
        const put = (to: number, isFound: boolean) => {
            if (to > last) pieces.push({ kind, text: words.slice(last, to), isFound });
            last = Math.max(last, to);
        };
        for (const [from, to] of here) {
            put(from - at, false);
            put(Math.min(to - at, words.length), true);
        }
        put(words.length, false);
    }
    return pieces;
}

const lengthOf = (piece: Piece) => (isWritten(piece) ? piece.text.length : NAME_LENGTH);

/** Cuts a long message to the part with the most matches. */
function cut(pieces: readonly Piece[]): Piece[] {
    const starts: number[] = [];
    let length = 0;
    for (const piece of pieces) {
        starts.push(length);
        length += lengthOf(piece);
    }
    if (length <= SHOWN_MAX) return [...pieces];

    const found = starts.filter((_, at) => pieces[at]?.isFound).slice(0, FOUND_MAX);
    const countFrom = (from: number) => found.filter((at) => at >= from && at < from + SHOWN_MAX - BEFORE_MAX).length;
    const best = found.reduce((one, other) => (countFrom(other) > countFrom(one) ? other : one), found[0] ?? 0);
    const from = Math.max(0, Math.min(best - BEFORE_MAX, length - SHOWN_MAX));
    const to = from + SHOWN_MAX;

    const shown: Piece[] = from > 0 ? [DOTS] : [];
    for (const [at, piece] of pieces.entries()) {
        const start = starts[at] ?? 0;
        if (start + lengthOf(piece) <= from || start >= to) continue;
        if (!isWritten(piece)) shown.push(piece);
        else shown.push({ ...piece, text: wholeWords(piece.text, from - start, to - start) });
    }
    return to < length ? [...shown, DOTS] : shown;
}

const DOTS: Piece = { kind: "words", text: "…", isFound: false };

/** Slices `text` at word boundaries. If no whole word fits, keeps the partial one. */
function wholeWords(text: string, from: number, to: number): string {
    let part = text.slice(Math.max(0, from), to);
    if (from > 0) part = part.replace(/^\S*\s+(?=\S)/, "").replace(/^[\udc00-\udfff]/, "");
    if (to < text.length) part = part.replace(/(?<=\S)\s+\S*$/, "").replace(/[\ud800-\udbff]$/, "");
    return part;
}
