/** Runs of text with their marks, as in the rich text field, and their conversion to a tree. */

import type { Inline } from "@/parts/markdown/tree.ts";

/** A link's mark includes its URL, so that marks can be compared as strings. */
export type Mark = "emphasis" | "strong" | "strike" | "spoiler" | `link ${string}`;

export interface Run {
    readonly node: Inline;
    readonly marks: readonly Mark[];
}

/** Nests the runs, with the longest-lasting mark outermost. */
export function nested(runs: readonly Run[]): Inline[] {
    const children: Inline[] = [];
    for (let from = 0; from < runs.length; ) {
        const { node, marks } = runs[from] as Run;
        const [mark, to] = longest(runs, from, marks);
        if (mark) {
            const inner = nested(runs.slice(from, to).map((run) => without(run, mark)));
            if (isLink(mark)) children.push({ type: "link", href: mark.slice(5), children: inner });
            else children.push({ type: mark, children: inner });
        } else if (typeof node === "string" && typeof children.at(-1) === "string") {
            children[children.length - 1] += node;
        } else if (isCode(node) && isCode(children.at(-1))) {
            children.push({ type: "code", text: (children.pop() as Code).text + node.text });
        } else if (node) children.push(node);
        from = to;
    }
    return children;
}

type Code = Extract<Inline, { type: "code" }>;
const isCode = (node: Inline | undefined): node is Code => typeof node === "object" && node.type === "code";

function longest(runs: readonly Run[], from: number, marks: readonly Mark[]): [Mark | null, number] {
    let found: [Mark | null, number] = [null, from + 1];
    for (const mark of marks) {
        let to = from + 1;
        while (runs[to]?.marks.includes(mark)) to++;
        if (!found[0] || to > found[1]) found = [mark, to];
    }
    return found;
}

const isLink = (mark: Mark): mark is `link ${string}` => mark.startsWith("link ");

const without = ({ node, marks }: Run, mark: Mark): Run => ({ node, marks: marks.filter((one) => one !== mark) });

interface End {
    /** Splits a text into a prefix that may move out of the mark, the core, and such a suffix. */
    readonly parts: RegExp;
    /** Whether the edge must move out of the mark, given the adjacent character. */
    isDue(outside: string): boolean;
    /** Whether code and mentions may move out too. */
    hasNodes: boolean;
}

const BLANK: End = { parts: /^(\s*)(.*?)(\s*)$/su, isDue: () => true, hasNodes: false };
const SIGN: End = {
    parts: /^([^\p{L}\p{N}]*)(.*?)([^\p{L}\p{N}]*)$/su,
    isDue: (outside) => /[\p{L}\p{N}]/u.test(outside),
    hasNodes: true,
};

/** Moves edge whitespace out of marks, since a delimiter next to whitespace has no effect. */
export const withoutBlanks = (runs: readonly Run[]): Run[] => shrunk(runs, BLANK);

/** Moves edge punctuation out of marks where a delimiter between it and a letter would have no effect. */
export const withoutSigns = (runs: readonly Run[]): Run[] => shrunk(runs, SIGN);

function shrunk(runs: readonly Run[], { parts, isDue, hasNodes }: End): Run[] {
    const pieces = runs.flatMap((run) =>
        typeof run.node === "string" && run.marks.length
            ? (parts.exec(run.node) ?? []).slice(1).flatMap((node) => (node ? { ...run, node } : []))
            : run,
    );
    const isEnd = ({ node }: Run) => (typeof node === "string" ? !parts.exec(node)?.[2] : hasNodes);
    const signAt = (at: number, place: 0 | -1) => {
        const node = pieces[at]?.node ?? " ";
        return typeof node === "string" ? ([...node].at(place) ?? " ") : "`";
    };
    for (const mark of new Set(pieces.flatMap(({ marks }) => marks))) {
        if (isLink(mark)) continue;
        const drop = (at: number) => {
            pieces[at] = without(pieces[at] as Run, mark);
        };
        for (let from = 0, to = 0; from < pieces.length; from = to + 1) {
            for (to = from; pieces[to]?.marks.includes(mark); ) to++;
            let [begin, end] = [from, to];
            while (begin < end && isEnd(pieces[begin] as Run) && isDue(signAt(begin - 1, -1))) drop(begin++);
            while (end > begin && isEnd(pieces[end - 1] as Run) && isDue(signAt(end, 0))) drop(--end);
        }
    }
    return pieces;
}

/** The runs of each paragraph: two line breaks in a row begin another. */
export function paragraphsOf(runs: readonly Run[]): Run[][] {
    const paragraphs: Run[][] = [[]];
    let line: Run[] = [];
    const endLine = (end?: Run) => {
        const isBlank = line.every(({ node }) => typeof node === "string" && /^[ \t]*$/.test(node));
        const last = paragraphs.at(-1) as Run[];
        if (!isBlank) last.push(...line, ...(end ? [end] : []));
        else if (last.length) paragraphs.push([]);
        line = [];
    };
    for (const run of runs) {
        if (run.node === "\n") endLine(run);
        else line.push(run);
    }
    endLine();
    for (const paragraph of paragraphs) if (paragraph.at(-1)?.node === "\n") paragraph.pop();
    return paragraphs.filter((paragraph) => paragraph.length);
}
