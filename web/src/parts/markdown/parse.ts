/** Parses a message's text into a syntax tree. */

import { type Line, readBlocks } from "./blocks.ts";
import { codeSpans } from "./code-spans.ts";
import { readInline } from "./inline.ts";
import type { Block, Inline } from "./tree.ts";

export const joined = (lines: readonly Line[]): string => lines.map((line) => line.text).join("\n");

export function parse(text: string): Block[] {
    return readBlocks<Inline[]>(text, {
        words: (lines) => readInline(joined(lines)),
        cells: (line) => cellsOf(line).map((cell) => readInline(cell.text.trim().replaceAll("\\|", "|"))),
        code: joined,
    });
}

/** A row's cells. A pipe in code or after a backslash is literal. */
function cellsOf({ text, at }: Line): Line[] {
    const spans = codeSpans(text);
    const cells: Line[] = [];
    let [begin, span] = [0, 0];
    for (const { index } of text.matchAll(/\|/g)) {
        while ((spans[span]?.to ?? text.length) <= index) span++;
        if ((spans[span]?.from ?? text.length) < index || text[index - 1] === "\\") continue;
        cells.push({ text: text.slice(begin, index), at: at + begin });
        begin = index + 1;
    }
    cells.push({ text: text.slice(begin), at: at + begin });
    if (cells[0]?.text.trim() === "") cells.shift();
    if (cells.at(-1)?.text.trim() === "") cells.pop();
    return cells;
}
