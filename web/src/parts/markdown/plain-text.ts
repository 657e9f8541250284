/** Queries on a syntax tree. */

import type { Block, Inline } from "./tree.ts";

/** A few emoji without words are shown large. */
const LARGE_MAX = 12;
const ONLY_EMOJI = /^(?:\p{Extended_Pictographic}|(?![0-9#*])\p{Emoji_Component}|[0-9#*]\ufe0f?\u20e3|\s)+$/u;

export function isOnlyEmoji(blocks: readonly Block[]): boolean {
    const [block] = blocks;
    if (blocks.length !== 1 || block?.type !== "paragraph" || block.children.length > LARGE_MAX * 2) return false;
    let count = 0;
    for (const node of block.children) {
        if (typeof node !== "string") {
            if (node.type !== "emoji") return false;
            count++;
        } else {
            if (node.length > LARGE_MAX * 16 || !ONLY_EMOJI.test(node)) return false;
            for (const { segment } of new Intl.Segmenter().segment(node)) if (segment.trim()) count++;
        }
    }
    return count > 0 && count <= LARGE_MAX;
}

/** Flattens the blocks' inline content into one line. */
export function wordsOf(blocks: readonly Block[]): Inline[] {
    const words: Inline[] = [];
    const add = (children: readonly Inline[]) => {
        if (words.length) words.push(" ");
        for (const child of children) words.push(typeof child === "string" ? child.replaceAll("\n", " ") : child);
    };
    for (const block of blocks) {
        if (block.type === "paragraph" || block.type === "heading") add(block.children);
        else if (block.type === "code") add([{ type: "code", text: block.text.replace(/\s+/g, " ") }]);
        else if (block.type === "quote") add(wordsOf(block.blocks));
        else if (block.type === "list") for (const item of block.items) add(wordsOf(item.blocks));
        else if (block.type === "table") for (const cell of block.rows.flat()) add(cell);
    }
    return words;
}
