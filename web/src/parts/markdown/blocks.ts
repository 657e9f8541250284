/**
 * The block parser: paragraphs, quotes, lists, code, tables and headings.
 *
 * A subset of CommonMark for chat: line breaks are kept, and there are no lazy continuation lines or indented code
 * blocks. `protocol/src/markdown/blocks.rs` parses the same blocks; a shared corpus keeps the two in step.
 */

import type { Align, Block, Item } from "./tree.ts";

export interface Line {
    readonly text: string;
    /** The line's offset in the whole text. */
    readonly at: number;
}

export interface Reader<T> {
    words(lines: readonly Line[]): T;
    /** Splits a table row into cells. */
    cells(line: Line): T[];
    code(lines: readonly Line[]): string;
}

/** The maximum nesting depth of quotes and lists. Deeper ones are parsed as text. */
const DEPTH_MAX = 8;
const TAB = 4;

/** `>50%` and `>>> print(1)` are not quotes. */
const QUOTE_BEGIN = /^[ \t]*> [ \t]*[^ \t]/;
const QUOTE = /^[ \t]*>(?: |$)/;
const BULLET = /^([ \t]*)(?:[-*+]|(\d{1,9})[.)])[ \t]+(?=[^ \t])/;
const TASK = /^\[([ xX])\][ \t]+(?=[^ \t])/;
const FENCE = /^[ \t]*(`{3,}|~{3,})/;
const HEADING = /^[ \t]*(#{1,6})[ \t]+(?=[^ \t])/;
const RULE = /^[ \t]*([-*_])[ \t]*(?:\1[ \t]*){2,}$/;
const DELIMITER = /^:?-+:?$/;

export function readBlocks<T>(text: string, reader: Reader<T>): Block<T>[] {
    const lines: Line[] = [];
    for (let at = 0; at <= text.length; ) {
        const end = text.indexOf("\n", at);
        const next = end < 0 ? text.length : end;
        lines.push({ text: text.slice(at, text[next - 1] === "\r" && next > at ? next - 1 : next), at });
        at = next + 1;
    }
    return new Blocks(lines, 0, reader).read();
}

class Blocks<T> {
    private readonly blocks: Block<T>[] = [];
    /** The lines of the current paragraph. */
    private open: Line[] = [];
    private at = 0;

    constructor(
        private readonly lines: readonly Line[],
        private readonly depth: number,
        private readonly reader: Reader<T>,
    ) {}

    read(): Block<T>[] {
        while (this.at < this.lines.length) {
            const line = this.lines[this.at] as Line;
            const block = isBlank(line.text) ? null : this.blockAt(line);
            if (block || isBlank(line.text)) this.endParagraph();
            else this.open.push(line);
            if (block) this.blocks.push(block);
            else this.at++;
        }
        this.endParagraph();
        return this.blocks;
    }

    private endParagraph(): void {
        if (this.open.length) this.blocks.push({ type: "paragraph", children: this.reader.words(this.open) });
        this.open = [];
    }

    private within(lines: readonly Line[]): Block<T>[] {
        return new Blocks(lines, this.depth + 1, this.reader).read();
    }

    /** Parses the block that starts at `line`, and advances `at`. Null if the line is paragraph text. */
    private blockAt(line: Line): Block<T> | null {
        const fence = fenceOf(line.text);
        if (fence) return this.code(fence);
        if (RULE.test(line.text)) {
            this.at++;
            return { type: "rule" };
        }
        const heading = HEADING.exec(line.text);
        if (heading) {
            this.at++;
            const words = withoutHashes(from(line, heading[0].length));
            return { type: "heading", level: heading[1]?.length ?? 1, children: this.reader.words([words]) };
        }
        if (this.depth < DEPTH_MAX) {
            if (QUOTE_BEGIN.test(line.text)) return this.quote();
            if (BULLET.test(line.text)) return this.list();
        }
        return line.text.includes("|") ? this.table() : null;
    }

    private code(fence: Fence): Block<T> {
        const lines: Line[] = [];
        for (this.at++; this.at < this.lines.length; ) {
            const line = this.lines[this.at++] as Line;
            if (endsFence(fence, line.text)) break;
            lines.push(indentedLess(line, fence.indent));
        }
        return { type: "code", language: fence.language, text: this.reader.code(lines) };
    }

    private quote(): Block<T> {
        const lines: Line[] = [];
        for (; this.at < this.lines.length; this.at++) {
            const line = this.lines[this.at] as Line;
            const mark = QUOTE.exec(line.text);
            if (!mark) break;
            lines.push(from(line, mark[0].length));
        }
        return { type: "quote", blocks: this.within(lines) };
    }

    private list(): Block<T> {
        const items: Item<T>[] = [];
        const number = BULLET.exec(this.lines[this.at]?.text ?? "")?.[2];
        for (;;) {
            const line = this.lines[this.at];
            const bullet = line && !RULE.test(line.text) ? BULLET.exec(line.text) : null;
            if (!line || !bullet || (bullet[2] === undefined) !== (number === undefined)) break;
            const first = from(line, bullet[0].length);
            const task = TASK.exec(first.text);
            const lines = this.item(from(first, task?.[0].length ?? 0), widthOf(bullet[1] ?? ""), widthOf(bullet[0]));
            items.push({ checked: task ? task[1] !== " " : null, blocks: this.within(lines) });
            const next = this.nextWords();
            if (BULLET.test(this.lines[next]?.text ?? "")) this.at = next;
        }
        return { type: "list", start: number === undefined ? null : Number(number), items };
    }

    /** A list item's lines: those indented under it, and the whole of any fence that it opens. */
    private item(first: Line, indent: number, width: number): Line[] {
        const lines = [first];
        let fence = fenceOf(withoutBullets(first.text));
        for (this.at++; this.at < this.lines.length; this.at++) {
            const line = this.lines[this.at] as Line;
            const isUnder = indentOf(line.text) >= indent + 2;
            if (isBlank(line.text) && !fence) {
                // Blank lines belong to the item if it continues after them.
                const next = this.nextWords();
                if (indentOf(this.lines[next]?.text ?? "") < indent + 2) break;
                lines.push(line);
                this.at = next - 1;
                continue;
            }
            if (!fence && !isUnder) break;
            const inner = indentedLess(line, width);
            lines.push(inner);
            if (!fence) fence = fenceOf(withoutBullets(inner.text));
            else if (endsFence(fence, inner.text)) fence = null;
        }
        return lines;
    }

    /** The next line from here that is not empty. */
    private nextWords(): number {
        let next = this.at;
        while (next < this.lines.length && isBlank(this.lines[next]?.text ?? "")) next++;
        return next;
    }

    private table(): Block<T> | null {
        const align = alignOf(this.lines[this.at + 1]?.text ?? "");
        if (!align) return null;
        const rows = [this.reader.cells(this.lines[this.at] as Line)];
        for (this.at += 2; this.lines[this.at]?.text.includes("|"); this.at++) {
            rows.push(this.reader.cells(this.lines[this.at] as Line));
        }
        return { type: "table", align, rows };
    }
}

// ── Lines ────────────────────────────────────────────────────────────────────────────────────────

/** Whether a line could start a block other than a paragraph. */
export const beginsBlock = (text: string): boolean =>
    [QUOTE_BEGIN, BULLET, TASK, FENCE, HEADING, RULE].some((mark) => mark.test(text)) || !!alignOf(text);

interface Fence {
    readonly mark: string;
    readonly length: number;
    readonly indent: number;
    readonly language: string;
}

function fenceOf(text: string): Fence | null {
    const marks = FENCE.exec(text);
    const run = marks?.[1];
    if (!marks || !run) return null;
    const info = text.slice(marks[0].length);
    // With another backtick on the line, this is an inline code span.
    if (run[0] === "`" && info.includes("`")) return null;
    const language = /[^\s{},.=]+/.exec(info)?.[0] ?? "";
    return { mark: run[0] as string, length: run.length, indent: indentOf(text), language };
}

function endsFence({ mark, length }: Fence, text: string): boolean {
    const run = trimmed(text);
    return run.length >= length && run === mark.repeat(run.length);
}

const isBlank = (text: string): boolean => trimmed(text) === "";

/** Trims only spaces and tabs, as the server does. */
function trimmed(text: string): string {
    let [begin, end] = [0, text.length];
    while (begin < end && isSpace(text[begin])) begin++;
    while (end > begin && isSpace(text[end - 1])) end--;
    return text.slice(begin, end);
}

const isSpace = (char: string | undefined): boolean => char === " " || char === "\t";

const from = (line: Line, start: number): Line =>
    start ? { text: line.text.slice(start), at: line.at + start } : line;

function widthOf(text: string): number {
    let width = 0;
    for (const char of text) width += char === "\t" ? TAB : 1;
    return width;
}

function indentOf(text: string): number {
    let at = 0;
    while (isSpace(text[at])) at++;
    return widthOf(text.slice(0, at));
}

function indentedLess(line: Line, width: number): Line {
    let [at, left] = [0, width];
    for (; left > 0 && isSpace(line.text[at]); at++) left -= line.text[at] === "\t" ? TAB : 1;
    return from(line, at);
}

function withoutBullets(text: string): string {
    let rest = text;
    for (let bullet = BULLET.exec(rest); bullet; bullet = BULLET.exec(rest)) rest = rest.slice(bullet[0].length);
    return rest;
}

/** Removes the closing hashes of `# Title #`, unless they are escaped. */
function withoutHashes(line: Line): Line {
    let end = line.text.length;
    while (isSpace(line.text[end - 1])) end--;
    let hashes = end;
    while (line.text[hashes - 1] === "#") hashes--;
    if (hashes < end && isSpace(line.text[hashes - 1])) end = hashes;
    while (isSpace(line.text[end - 1])) end--;
    return { text: line.text.slice(0, end).replace(/([ \t])\\(\\*#+)$/, "$1$2"), at: line.at };
}

/** The column alignments of a table's delimiter row, or null if the line is not one. */
function alignOf(text: string): Align[] | null {
    if (!text.includes("|") || !text.includes("-")) return null;
    const cells = trimmed(text).split("|").map(trimmed);
    if (cells[0] === "") cells.shift();
    if (cells.at(-1) === "") cells.pop();
    if (!cells.length || !cells.every((cell) => DELIMITER.test(cell))) return null;
    return cells.map((cell) => {
        const [left, right] = [cell.startsWith(":"), cell.endsWith(":")];
        return left && right ? "center" : right ? "end" : left ? "start" : null;
    });
}
