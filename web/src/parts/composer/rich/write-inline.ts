/** Serialises inline content to Markdown. Each candidate is parsed again to check that it round-trips. */

import { readInline, readPieces } from "@/parts/markdown/inline.ts";
import type { Inline } from "@/parts/markdown/tree.ts";
import { mentionOf } from "./autolinks.ts";
import { nested, type Run, withoutBlanks, withoutSigns } from "./runs.ts";

interface Style {
    emphasis: string;
    strong: string;
    strike: string;
    spoiler: string;
    /** Escape characters that could be delimiters. */
    isEscaped: boolean;
    /** Wrap URLs in angle brackets, for when a letter follows them. */
    isAngled: boolean;
}

/** The plainest first. */
const STYLES: readonly Style[] = [false, true].flatMap((isAngled) =>
    ["* **", "_ **", "* __", "_ __"].map((marks) => {
        const [emphasis = "", strong = ""] = marks.split(" ");
        return { emphasis, strong, strike: "~~", spoiler: "||", isEscaped: false, isAngled };
    }),
);
const ESCAPED = STYLES.map((style) => ({ ...style, isEscaped: true }));

/** `finish` applies the escaping that the enclosing block needs, and `read` parses in that context. */
export function writeInline(
    runs: readonly Run[],
    finish: (words: string) => string,
    read: (words: string) => Inline[] | undefined,
): string {
    const lines = linesOf(withoutBlanks(runs));
    let words = "";
    // A delimiter that is unmatched in its own line may pair with one in another.
    for (const styles of [[...STYLES, ...ESCAPED], ESCAPED]) {
        const written = lines.map((line) => writeLine(line, styles));
        const said = written.flatMap(({ runs }, at) => (at ? [{ node: "\n", marks: [] }, ...runs] : runs));
        const joined = (key: "words" | "escaped") => written.map((line) => line[key]).join("\n");
        words = finish(styles === ESCAPED ? withoutIdleEscapes(joined("escaped")) : joined("words"));
        if (isSame(read(words), nested(said))) break;
    }
    return words;
}

/** Splits runs into lines, except where a mark spans a line break. */
function linesOf(runs: readonly Run[]): Run[][] {
    const lines: Run[][] = [[]];
    for (const run of runs) {
        if (run.node === "\n" && !run.marks.length) lines.push([]);
        else lines.at(-1)?.push(run);
    }
    return lines;
}

interface Line {
    words: string;
    /** The text before unnecessary backslashes are removed. */
    escaped: string;
    /** The runs that the text represents. */
    runs: readonly Run[];
}

/** Caches lines: a key press changes only one, and some need many attempts. */
const known = new Map<string, Line>();
const KNOWN_MAX = 500;

function writeLine(runs: readonly Run[], styles: readonly Style[]): Line {
    const key = JSON.stringify([runs, styles.length]);
    const line = known.get(key) ?? tryLine(runs, styles);
    if (known.size >= KNOWN_MAX) known.clear();
    known.set(key, line);
    return line;
}

/** Marks that Markdown cannot express, as between a letter and a bracket, are shifted or dropped. */
function tryLine(runs: readonly Run[], styles: readonly Style[]): Line {
    const unmarked = runs.map(({ node }) => ({ node, marks: [] }));
    for (const plainer of [runs, withoutSigns(runs), unmarked]) {
        const children = nested(plainer);
        const tried = new Set<string>();
        for (const style of styles) {
            const line = lineOf(plainer, written(children, style), style);
            if (!tried.has(line.escaped) && isSame(readInline(line.words), children)) return line;
            tried.add(line.escaped);
        }
    }
    const style = styles.at(-1) as Style;
    return lineOf(unmarked, written(nested(unmarked), style), style);
}

const lineOf = (runs: readonly Run[], escaped: string, { isEscaped }: Style): Line => ({
    words: isEscaped ? withoutIdleEscapes(escaped) : escaped,
    escaped,
    runs,
});

/** A backslash that prevents no formatting would be shown, so it is taken out again. */
function withoutIdleEscapes(words: string): string {
    const { pieces, starts } = readPieces(words);
    return pieces
        .map((piece, index) => {
            const isIdle = "slashes" in piece && piece.words.length === piece.slashes;
            return words.slice((starts[index] ?? 0) + (isIdle ? Math.ceil(piece.slashes / 2) : 0), starts[index + 1]);
        })
        .join("");
}

const KEYS = ["type", "children", "text", "href", "id", "word", "name"];
export const isSame = (one: unknown, other: unknown): boolean =>
    JSON.stringify(one, KEYS) === JSON.stringify(other, KEYS);

function written(children: readonly Inline[], style: Style): string {
    return children.map((node) => (typeof node === "string" ? wordsOf(node, style) : markOf(node, style))).join("");
}

function markOf(node: Exclude<Inline, string>, style: Style): string {
    switch (node.type) {
        case "code":
            return codeOf(node.text);
        case "everyone":
            return node.word;
        case "emoji":
            return `:${node.name}:`;
        case "user":
        case "role":
        case "room":
            return mentionOf(node.type, node.id);
        case "link": {
            const [shown] = node.children;
            const isBare = typeof shown === "string" && isSame(readInline(shown), [node]);
            if (isBare && !style.isAngled) return shown;
            return isBare && shown === node.href ? `<${shown}>` : `[${written(node.children, style)}](${node.href})`;
        }
        default:
            return style[node.type] + written(node.children, style) + style[node.type];
    }
}

/** Potential delimiters. An underscore inside a word is never one. */
const SIGNS = /[\\`<[\]*~|]|!$|(?<=[\p{L}\p{N}])(_+)(?=[\p{L}\p{N}])|_/gu;

const wordsOf = (text: string, { isEscaped }: Style): string =>
    isEscaped ? text.replace(SIGNS, (sign, within) => within ?? `\\${sign}`) : text;

function codeOf(text: string): string {
    let marks = "`";
    while (text.match(/`+/g)?.includes(marks)) marks += "`";
    const isPadded = /^`|`$/.test(text) || (/^ .* $/s.test(text) && text.trim() !== "");
    return isPadded ? `${marks} ${text} ${marks}` : marks + text + marks;
}
