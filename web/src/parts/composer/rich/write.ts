/** Serialises a rich text document to Markdown. */

import type { Node } from "prosemirror-model";
import { readBlocks } from "@/parts/markdown/blocks.ts";
import { parse } from "@/parts/markdown/parse.ts";
import type { Names } from "../names.ts";
import { autolinksOf } from "./autolinks.ts";
import { type Mark, paragraphsOf, type Run } from "./runs.ts";
import { writeInline } from "./write-inline.ts";

export const markdownOf = (doc: Node, names: Names | null = null): string => new Writer(names).blocks(doc);

class Writer {
    constructor(private readonly names: Names | null) {}

    blocks(parent: Node): string {
        let text = "";
        let before = "";
        parent.forEach((node) => {
            const block = this.block(node);
            if (!block) return;
            const { name } = node.type;
            // An indented line after a list would become part of it.
            text += before && (isTight(before, name) ? "\n" : "\n\n");
            text += before === "list" ? block.replace(/^[ \t]+/, "") : block;
            before = name;
        });
        return text;
    }

    private block(node: Node): string {
        switch (node.type.name) {
            case "heading":
                return this.heading(node);
            case "quote":
                return this.blocks(node)
                    .replace(/^(?=.)/gm, "> ")
                    .replace(/^$/gm, ">")
                    .replace(/^>$/, "");
            case "list":
                return this.list(node);
            case "codeBlock":
                return codeOf(node);
            case "table":
                return tableOf(node.textContent);
            case "rule":
                return "---";
            default:
                return paragraphsOf(this.runs(node)).map(writeParagraph).join("\n\n");
        }
    }

    private heading(node: Node): string {
        const marks = `${"#".repeat(node.attrs.level)} `;
        const words = writeInline(
            this.runs(node),
            // Trailing `#` characters would be parsed as the heading's closing sequence.
            (words) => words.replace(/^[ \t]+|[ \t]+$/g, "").replace(/(?<=[ \t])(?=\\*#+$)/, "\\"),
            (words) => {
                const [block, next] = parse(marks + words);
                return block?.type === "heading" && !next ? block.children : undefined;
            },
        );
        return words && marks + words;
    }

    private list(list: Node): string {
        const lines: string[] = [];
        let number = list.attrs.start as number | null;
        list.forEach((item) => {
            const { checked } = item.attrs;
            const isWords = item.firstChild?.type.name === "paragraph";
            const text = this.blocks(item)
                .replace(/^[ \t]+/, "")
                .replace(isWords ? /^(?=\[[ xX]\][ \t]+[^ \t\n])/ : /^$/, isWords ? "\\" : "")
                // `- ---` would be parsed as one rule, not as a rule inside a list item.
                .replace(/^---(?=\n|$)/, "***");
            if (!text) return;
            const bullet = number === null ? "- " : `${number++}. `;
            const task = checked === null ? "" : checked ? "[x] " : "[ ] ";
            lines.push(bullet + task + text.replace(/\n(?=.)/g, `\n${" ".repeat(bullet.length)}`));
        });
        return lines.join("\n");
    }

    private runs(parent: Node): Run[] {
        const runs: Run[] = [];
        parent.forEach((node) => {
            const isCode = node.marks.some(({ type }) => type.name === "code");
            const marks = node.marks
                .filter(({ type }) => type.name !== "code")
                .map(({ type, attrs }) => (type.name === "link" ? `link ${attrs.href}` : type.name) as Mark);
            const add = (node: Run["node"]) => node && runs.push({ node, marks });
            if (node.type.name === "lineBreak") add("\n");
            else if (node.type.name === "emoji") add({ type: "emoji", name: node.attrs.name });
            else if (node.type.name === "mention") add({ type: node.attrs.kind, id: node.attrs.id });
            else if (isCode) add({ type: "code", text: node.text ?? "" });
            else {
                const text = node.text ?? "";
                const isLink = marks.some((mark) => mark.startsWith("link "));
                let after = 0;
                for (const live of autolinksOf(node, this.names)) {
                    if (isLink && live.node.type === "link") continue;
                    add(text.slice(after, live.from));
                    add(live.node);
                    after = live.to;
                }
                add(text.slice(after));
            }
        });
        return runs;
    }
}

/** Whether two blocks need no blank line between them, in this and other Markdown parsers. */
const isTight = (before: string, next: string): boolean =>
    before === "paragraph"
        ? /^(?:list|quote|codeBlock|heading)$/.test(next)
        : /^(?:codeBlock|heading|rule)$/.test(before);

const writeParagraph = (runs: readonly Run[]): string =>
    writeInline(runs, startingPlain, (words) => {
        const [block, next] = parse(words);
        return block?.type === "paragraph" && !next ? block.children : undefined;
    });

const NOTHING = { words: () => null, cells: () => [], code: () => "" };

/** Escapes characters that would start a block. */
const startingPlain = (words: string): string =>
    words.replace(/^[ \t]*(?:\d{1,9}(?=[.)])|(?=[-#>*+_~|:])).*/gm, (line) => {
        // After a line with a pipe, this could be a table's delimiter row.
        const [block, next] = readBlocks(`|\n${line}`, NOTHING);
        return block?.type === "paragraph" && !next ? line : line.replace(/^[ \t]*\d*/, "$&\\");
    });

function codeOf({ textContent: text, attrs: { language } }: Node): string {
    let fence = "```";
    while (text.includes(fence)) fence += "`";
    return `${fence}${language}\n${text && `${text}\n`}${fence}`;
}

/** Source that no longer parses as a table is written as plain text. */
function tableOf(text: string): string {
    const [block, next] = parse(text);
    if (block?.type === "table" && !next) return text;
    const lines = text
        .split("\n")
        .flatMap((line, at): Run[] => [...(at ? [{ node: "\n", marks: [] }] : []), { node: line, marks: [] }]);
    return paragraphsOf(lines).map(writeParagraph).join("\n\n");
}
