/** The rich text schema: exactly what the message parser supports. */

import { type Attrs, type DOMOutputSpec, type MarkSpec, type NodeSpec, Schema } from "prosemirror-model";
import { text } from "@/lib/text/text.ts";
import markdown from "@/parts/markdown/markdown.module.css";
import { tableFrom } from "./table-source.ts";
import { urlOf } from "./url.ts";

const nodes = {
    doc: { content: "block+" },
    paragraph: {
        content: "inline*",
        group: "block",
        parseDOM: [{ tag: "p" }, { tag: "div" }],
        toDOM: () => ["p", 0],
    },
    heading: {
        attrs: { level: {} },
        content: "(text | atom)*",
        group: "block",
        defining: true,
        parseDOM: [
            { tag: "[data-level]", getAttrs: (dom) => ({ level: Number(dom.dataset.level) || 1 }) },
            ...[1, 2, 3, 4, 5, 6].map((level) => ({ tag: `h${level}`, attrs: { level } })),
        ],
        // The rank follows the room's heading whatever the size, so that the page's outline skips none.
        toDOM: ({ attrs: { level } }) => [
            `h${Math.min(level, 4) + 2}`,
            { dir: "auto", "aria-level": "2", "data-level": String(level) },
            0,
        ],
    },
    quote: {
        content: "block+",
        group: "block",
        defining: true,
        parseDOM: [{ tag: "blockquote" }],
        toDOM: () => ["blockquote", 0],
    },
    list: {
        /** The first number, or null for bullets. */
        attrs: { start: { default: null } },
        content: "item+",
        group: "block",
        parseDOM: [
            { tag: "ul" },
            { tag: "ol", getAttrs: (dom) => ({ start: Number(dom.getAttribute("start") ?? 1) || 0 }) },
        ],
        toDOM: ({ attrs: { start }, childCount }): DOMOutputSpec =>
            start === null
                ? ["ul", 0]
                : ["ol", { start: String(start), style: `--digits: ${String(start + childCount).length}` }, 0],
    },
    item: {
        /** Null unless the item is a task. */
        attrs: { checked: { default: null } },
        content: "block+",
        defining: true,
        parseDOM: [{ tag: "li", getAttrs: (dom) => ({ checked: isChecked(dom) }) }],
        toDOM: ({ attrs: { checked } }) =>
            checked === null ? ["li", { dir: "auto" }, 0] : ["li", { dir: "auto", "data-checked": String(checked) }, 0],
    },
    codeBlock: {
        attrs: { language: { default: "" } },
        content: "text*",
        marks: "",
        group: "block",
        code: true,
        defining: true,
        parseDOM: [
            { tag: "pre", preserveWhitespace: "full", getAttrs: (dom) => ({ language: dom.dataset.language ?? "" }) },
        ],
        toDOM: ({ attrs: { language } }) => [
            "pre",
            { dir: "ltr", "data-language": language || null, spellcheck: "false" },
            ["code", 0],
        ],
    },
    /** The Markdown of a table. */
    table: {
        content: "text*",
        marks: "",
        group: "block",
        code: true,
        defining: true,
        parseDOM: [
            { tag: "pre[data-table]", preserveWhitespace: "full", priority: 60 },
            { tag: "table", getContent: (dom, schema) => tableFrom(dom as HTMLTableElement, schema) },
        ],
        toDOM: () => ["pre", { "data-table": text("composer.table"), spellcheck: "false" }, ["code", 0]],
    },
    rule: { group: "block", parseDOM: [{ tag: "hr" }], toDOM: () => ["hr"] },
    text: { group: "inline" },
    lineBreak: {
        inline: true,
        group: "inline",
        selectable: false,
        linebreakReplacement: true,
        parseDOM: [{ tag: "br" }],
        toDOM: () => ["br"],
    },
    mention: {
        attrs: { kind: {}, id: {} },
        inline: true,
        group: "inline atom",
        atom: true,
        parseDOM: [
            {
                tag: "span[data-mention]",
                getAttrs: ({ dataset: { mention, id } }) =>
                    /^(?:user|role|room)$/.test(mention ?? "") && /^[0-7][0-9A-HJKMNP-TV-Z]{12}$/.test(id ?? "")
                        ? { kind: mention, id }
                        : false,
            },
        ],
        toDOM: ({ attrs: { kind, id } }) => [
            "span",
            { "data-mention": kind, "data-id": id },
            kind === "room" ? "#" : "@",
        ],
    },
    emoji: {
        attrs: { name: {} },
        inline: true,
        group: "inline atom",
        atom: true,
        parseDOM: [
            {
                tag: "span[data-emoji]",
                getAttrs: ({ dataset: { emoji = "" } }) => (/^[\w+-]{1,64}$/.test(emoji) ? { name: emoji } : false),
            },
        ],
        toDOM: ({ attrs: { name } }) => ["span", { "data-emoji": name }, `:${name}:`],
    },
} satisfies Record<string, NodeSpec>;

function isChecked(item: HTMLElement): boolean | null {
    if (item.dataset.checked) return item.dataset.checked === "true";
    return (
        item.querySelector<HTMLInputElement>(":scope > input[type=checkbox], :scope > p > input[type=checkbox]")
            ?.checked ?? null
    );
}

/** Ordered from outermost to innermost, like the parser's output. */
const marks = {
    emphasis: {
        parseDOM: [{ tag: "i" }, { tag: "em" }, { style: "font-style=italic" }],
        toDOM: () => ["em", 0],
    },
    strong: {
        parseDOM: [
            { tag: "strong" },
            // Some programs wrap all copied content in a `<b>` of normal weight.
            { tag: "b", getAttrs: (dom) => dom.style.fontWeight !== "normal" && null },
            { style: "font-weight", getAttrs: (weight) => /^(?:bold|bolder|[6-9]00)$/.test(weight) && null },
        ],
        toDOM: () => ["strong", 0],
    },
    strike: {
        parseDOM: [{ tag: "s" }, { tag: "del" }, { tag: "strike" }, { style: "text-decoration=line-through" }],
        toDOM: () => ["del", 0],
    },
    spoiler: {
        parseDOM: [{ tag: "span[data-spoiler]" }],
        toDOM: () => ["span", { class: markdown.shown ?? "", "data-spoiler": "" }, 0],
    },
    link: {
        attrs: { href: {} },
        inclusive: false,
        parseDOM: [
            {
                tag: "a[href]",
                getAttrs: (dom): Attrs | false => {
                    const href = urlOf(dom.getAttribute("href") ?? "");
                    return href ? { href } : false;
                },
            },
        ],
        toDOM: ({ attrs: { href } }) => ["a", { href, "data-tip": href }, 0],
    },
    code: {
        code: true,
        parseDOM: [{ tag: "code" }, { tag: "kbd" }, { tag: "tt" }],
        toDOM: () => ["code", { spellcheck: "false" }, 0],
    },
} satisfies Record<string, MarkSpec>;

export const schema = new Schema({ nodes, marks });
