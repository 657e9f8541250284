/** Highlighting of Markdown source: delimiters stay visible, and the text between them is styled. */

import { type Line, readBlocks } from "./blocks.ts";
import { END, readPieces } from "./inline.ts";
import { positionsOf } from "./positions.ts";
import type { Block } from "./tree.ts";

/** Bit flags, so that styles can combine. */
export const SourceStyle = {
    /** Syntax that the rendered message does not show. */
    mark: 1,
    strong: 2,
    emphasis: 4,
    strike: 8,
    spoiler: 16,
    code: 32,
    link: 64,
    mention: 128,
    excess: 256,
} as const;

type Stretch = readonly [from: number, to: number, paint: number];

/** The style flags of each character of `text`. */
export function sourceStylesOf(text: string): Uint16Array {
    const paint = new Uint16Array(text.length);
    const lay = ([from, to, what]: Stretch, more = 0) => {
        for (let at = from; at < to; at++) paint[at] = (paint[at] ?? 0) | what | more;
    };
    const blocks = readBlocks<Stretch[]>(text, {
        words: stretchesOf,
        cells: (line) => [stretchesOf([line])],
        code: (lines) => {
            const [first, last] = [lines[0], lines.at(-1)];
            if (first && last) lay([first.at, last.at + last.text.length, SourceStyle.code]);
            return "";
        },
    });
    const walk = (block: Block<Stretch[]>): void => {
        if (block.type === "paragraph") for (const stretch of block.children) lay(stretch);
        else if (block.type === "heading") for (const stretch of block.children) lay(stretch, SourceStyle.strong);
        else if (block.type === "quote") block.blocks.forEach(walk);
        else if (block.type === "list") for (const item of block.items) item.blocks.forEach(walk);
        else if (block.type === "table") for (const stretch of block.rows.flat(2)) lay(stretch);
    };
    blocks.forEach(walk);
    return paint;
}

function stretchesOf(lines: readonly Line[]): Stretch[] {
    const run = lines.map((line) => line.text).join("\n");
    const placeOf = positionsOf(lines);
    const { pieces, starts } = readPieces(run);
    const holding: number[] = [];
    return pieces.map((piece, index) => {
        let paint = 0;
        if (piece === END) {
            holding.pop();
            paint = SourceStyle.mark;
        } else if ("link" in piece) {
            holding.push(SourceStyle.link);
            paint = SourceStyle.mark;
        } else if ("opens" in piece) {
            holding.length -= piece.closes;
            if (piece.closes || piece.opens.length) paint = SourceStyle.mark;
            for (const type of piece.opens.toReversed()) holding.push(SourceStyle[type]);
        } else if (!("words" in piece)) {
            const isMention = piece.type in MENTIONS;
            paint = isMention
                ? SourceStyle.mention
                : piece.type === "code" || piece.type === "link"
                  ? SourceStyle[piece.type]
                  : 0;
        }
        const end = starts[index + 1] ?? run.length;
        const isMark = paint === SourceStyle.mark;
        for (const held of holding) if (!isMark) paint |= held;
        return [placeOf(starts[index] ?? 0), placeOf(end - 1) + 1, paint];
    });
}

const MENTIONS = { user: true, role: true, room: true, everyone: true };
