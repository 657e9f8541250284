/** Source positions of Markdown constructs, for the composer. */

import { type Line, readBlocks } from "./blocks.ts";
import { codeSpans } from "./code-spans.ts";
import { END, readPieces } from "./inline.ts";
import { joined } from "./parse.ts";

/** Maps offsets in the joined `lines` to offsets in the whole text. Call the result in ascending order. */
export function positionsOf(lines: readonly Line[]): (at: number) => number {
    let [line, start] = [0, 0];
    return (at) => {
        for (let length = lines[line]?.text.length ?? 0; at > start + length && line + 1 < lines.length; line++) {
            start += length + 1;
            length = lines[line + 1]?.text.length ?? 0;
        }
        return (lines[line]?.at ?? 0) + at - start;
    };
}

export type Range = readonly [from: number, to: number];

/** The code ranges in `text`, in order. They get no suggestions. */
export const codeRanges = (text: string): Range[] => rangesOf(text, codeSpans);

/** The code and URL ranges in `text`, in order. Names in them are not mentions. */
export const verbatimRanges = (text: string): Range[] =>
    rangesOf(text, (words) => {
        const { pieces, starts } = readPieces(words);
        return pieces.flatMap((piece, index) =>
            piece === END || ("type" in piece && (piece.type === "code" || piece.type === "link"))
                ? { from: starts[index] ?? 0, to: starts[index + 1] ?? words.length }
                : [],
        );
    });

/** Blocks of code, and what `find` finds in each run of words. */
function rangesOf(text: string, find: (words: string) => { from: number; to: number }[]): Range[] {
    const ranges: Range[] = [];
    const spans = (lines: readonly Line[]) => {
        const placeOf = positionsOf(lines);
        for (const { from, to } of find(joined(lines))) ranges.push([placeOf(from), placeOf(to - 1) + 1]);
    };
    readBlocks<null>(text, {
        words: (lines) => {
            spans(lines);
            return null;
        },
        cells: (line) => {
            spans([line]);
            return [];
        },
        code: (lines) => {
            const [first, last] = [lines[0], lines.at(-1)];
            if (first && last) ranges.push([first.at, last.at + last.text.length]);
            return "";
        },
    });
    return ranges.sort(([one], [other]) => one - other);
}
