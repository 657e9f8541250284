/** Parses Markdown into a rich text document. */

import type { Mark, Node } from "prosemirror-model";
import { readBlocks } from "@/parts/markdown/blocks.ts";
import { readInline } from "@/parts/markdown/inline.ts";
import { joined, parse } from "@/parts/markdown/parse.ts";
import type { Block, Inline } from "@/parts/markdown/tree.ts";
import { schema } from "./schema.ts";
import { tableOf } from "./table-source.ts";
import { markdownOf } from "./write.ts";
import { isSame } from "./write-inline.ts";

/** Table rows stay as source text. */
type Words = Inline[] | string;

const { nodes, marks: markTypes } = schema;

/** The text as a document, or null if that would change what it says. */
export function open(text: string): Node | null {
    const doc = read(text);
    return JSON.stringify(parse(markdownOf(doc))) === JSON.stringify(parse(text)) ? doc : null;
}

export function read(text: string): Node {
    const blocks = readBlocks<Words>(text, {
        words: (lines) => readInline(joined(lines)),
        cells: (line) => [line.text],
        code: joined,
    });
    return nodes.doc.create(null, blocksOf(blocks));
}

/** Adds an empty paragraph where the schema requires content. */
const blocksOf = (blocks: readonly Block<Words>[]): Node[] =>
    blocks.length ? blocks.map(blockOf) : [nodes.paragraph.create()];

function blockOf(block: Block<Words>): Node {
    switch (block.type) {
        case "paragraph":
            return nodes.paragraph.create(null, inlineOf(block.children));
        case "heading":
            return nodes.heading.create({ level: block.level }, inlineOf(block.children));
        case "quote":
            return nodes.quote.create(null, blocksOf(block.blocks));
        case "list":
            return nodes.list.create(
                { start: block.start },
                block.items.map(({ checked, blocks }) => nodes.item.create({ checked }, blocksOf(blocks))),
            );
        case "code":
            return nodes.codeBlock.create({ language: block.language }, block.text ? schema.text(block.text) : null);
        case "table":
            return nodes.table.create(null, schema.text(tableOf(block.rows.flat() as string[], block.align)));
        case "rule":
            return nodes.rule.create();
    }
}

export const inlineOf = (children: Words, marks: readonly Mark[] = []): Node[] =>
    typeof children === "string" ? [] : children.flatMap((node) => wordsOf(node, marks));

function wordsOf(node: Inline, marks: readonly Mark[]): Node[] {
    if (typeof node === "string") {
        return node
            .split("\n")
            .flatMap((line, at) => [
                ...(at ? [nodes.lineBreak.create(null, null, marks)] : []),
                ...(line ? [schema.text(line, marks)] : []),
            ]);
    }
    switch (node.type) {
        case "code":
            return [schema.text(node.text, markTypes.code.create().addToSet(marks))];
        case "everyone":
            return [schema.text(node.word, marks)];
        case "emoji":
            return [nodes.emoji.create({ name: node.name }, null, marks)];
        case "user":
        case "role":
        case "room":
            return [nodes.mention.create({ kind: node.type, id: node.id }, null, marks)];
        case "link": {
            const [shown] = node.children;
            // A bare URL stays plain text and is autolinked, so it can be edited like any word.
            if (typeof shown === "string" && isSame(readInline(shown), [node])) return [schema.text(shown, marks)];
            return inlineOf(node.children, markTypes.link.create({ href: node.href }).addToSet(marks));
        }
        default:
            return inlineOf(node.children, markTypes[node.type].create().addToSet(marks));
    }
}
