/** Finds text that is linked without markup: URLs, names of people and rooms, and `@everyone`. */

import type { Node } from "prosemirror-model";
import { readInline, readPieces } from "@/parts/markdown/inline.ts";
import type { Inline } from "@/parts/markdown/tree.ts";
import { type Names, namesIn } from "../names.ts";

export interface Autolink {
    readonly from: number;
    readonly to: number;
    readonly node: Exclude<Inline, string>;
}

const seen = new WeakMap<Node, Autolink[]>();

/** The autolinks of a text node. Cached, since unchanged nodes are scanned again on each edit. */
export function autolinksOf(node: Node, names: Names | null): Autolink[] {
    const found = seen.get(node) ?? liveIn(node.text ?? "", names);
    seen.set(node, found);
    return found;
}

function liveIn(text: string, names: Names | null): Autolink[] {
    if (!/[@#:]|www\./i.test(text)) return [];
    const found: Autolink[] = [];
    let after = 0;
    for (const { from, to, source } of names ? namesIn(text, names) : []) {
        if (from < after) continue;
        const [node] = readInline(source);
        if (typeof node !== "object") continue;
        found.push(...withoutNames(text.slice(after, from), after), { from, to, node });
        after = to;
    }
    return [...found, ...withoutNames(text.slice(after), after)];
}

function withoutNames(text: string, offset: number): Autolink[] {
    // Backslashes and backticks are literal in rich text, but still end a URL.
    const { pieces, starts } = readPieces(text.replace(/[\\`]/g, '"').replaceAll("](", ")("));
    return pieces.flatMap((piece, index) => {
        if (!("type" in piece) || piece.type === "code") return [];
        const shown = shownOf(piece);
        const from = text.indexOf(shown, starts[index]);
        return from < 0 ? [] : [{ from: offset + from, to: offset + from + shown.length, node: piece }];
    });
}

function shownOf(node: Exclude<Inline, string>): string {
    if (node.type === "everyone") return node.word;
    if (node.type === "emoji") return `:${node.name}:`;
    if ("id" in node) return mentionOf(node.type, node.id);
    return "children" in node && typeof node.children[0] === "string" ? node.children[0] : "";
}

const SIGNS: Record<string, string> = { user: "@", role: "@&", room: "#" };

export const mentionOf = (kind: string, id: string): string => `<${SIGNS[kind]}${id}>`;
