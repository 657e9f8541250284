/** Copy and paste for the rich text field. */

import { type DOMOutputSpec, DOMParser, DOMSerializer, type Node, type ParseOptions, Slice } from "prosemirror-model";
import { Plugin } from "prosemirror-state";
import type { EditorView } from "prosemirror-view";
import { client } from "@/lib/client.ts";
import { text as say } from "@/lib/text/text.ts";
import { toast } from "@/ui/toasts.tsx";
import { isUrl } from "../edits.ts";
import { inlineOf, read } from "./read.ts";
import { schema } from "./schema.ts";
import { urlOf } from "./url.ts";

/** Longer HTML is pasted as plain text. Other programs produce far more markup than text. */
const HTML_MAX = 500_000;

interface ClipboardOptions {
    /** Serialises a document to Markdown. */
    write: (doc: Node) => string;
    toSource: (text: string) => string;
    /** How many characters can still be added. */
    left: () => number;
}

export const clipboard = ({ write, toSource, left }: ClipboardOptions): Plugin =>
    new Plugin({
        props: {
            transformPastedHTML: withoutStyles,
            clipboardParser: new PastedParser(schema, DOMParser.fromSchema(schema).rules),
            clipboardSerializer: new DOMSerializer(
                { ...DOMSerializer.nodesFromSchema(schema), mention: named },
                DOMSerializer.marksFromSchema(schema),
            ),
            /** Copies plain text from within one paragraph, and Markdown otherwise. */
            clipboardTextSerializer: ({ content }) => {
                const { firstChild, childCount } = content;
                if (childCount === 1 && firstChild?.isTextblock) return wordsOf(firstChild);
                const doc = schema.topNodeType.createAndFill(null, content);
                return doc ? write(doc) : content.textBetween(0, content.size, "\n", wordsOf);
            },
            /** Parses pasted text as Markdown, or literally with Shift. */
            clipboardTextParser: (text, _, isPlain) => {
                if (isPlain) return new Slice(schema.node("paragraph", null, inlineOf([text])).content, 0, 0);
                const { content } = read(toSource(text));
                const isOpen = (node: Node | null) => Number(node?.type.name === "paragraph");
                return new Slice(content, isOpen(content.firstChild), isOpen(content.lastChild));
            },
            handlePaste: (view, event) => {
                const text = event.clipboardData?.getData("text/plain") ?? "";
                if (linkSelected(view, text)) return true;
                const room = left();
                if (text.length > room) {
                    toast(say("composer.cut"));
                    return view.pasteText(text.slice(0, Math.max(0, room)).replace(/[\ud800-\udbff]$/, ""), event);
                }
                const isLong = (event.clipboardData?.getData("text/html").length ?? 0) > HTML_MAX;
                return isLong && view.pasteText(text, event);
            },
        },
    });

/**
 * The page's security policy blocks inline styles, but other programs use them for formats such as bold. So they are
 * renamed before the HTML is parsed, and restored afterwards.
 */
const withoutStyles = (html: string): string =>
    html.replace(/<[a-z][^>]*>/gi, (tag) => tag.replace(/\s(style|on[a-z]+)(?=\s*=)/gi, " data-pasted-$1"));

class PastedParser extends DOMParser {
    override parseSlice(dom: HTMLElement, options?: ParseOptions): Slice {
        for (const element of dom.querySelectorAll<HTMLElement>("[data-pasted-style]")) {
            element.style.cssText = element.dataset.pastedStyle ?? "";
        }
        return super.parseSlice(dom, options);
    }
}

/** Copies a mention as its name, since ids mean nothing to other programs. */
const named = (mention: Node): DOMOutputSpec => [
    "span",
    { "data-mention": mention.attrs.kind, "data-id": mention.attrs.id },
    wordsOf(mention),
];

const wordsOf = (node: Node): string => {
    if (node.type.name === "lineBreak") return "\n";
    if (node.type.name === "emoji") return `:${node.attrs.name}:`;
    if (node.type.name !== "mention") return node.textBetween(0, node.content.size, "\n", wordsOf);
    const { kind, id } = node.attrs;
    if (kind === "room") return `#${client.state.rooms.get().get(id)?.name ?? ""}`;
    return `@${client.state.users.get(id)?.name ?? ""}`;
};

/** Links the selection to a pasted URL. */
function linkSelected({ state, dispatch }: EditorView, text: string): boolean {
    const { from, to, empty, $from, $to } = state.selection;
    const href = urlOf(text.trim());
    if (empty || !href || !$from.sameParent($to) || $from.parent.type.spec.code) return false;
    if (isUrl(state.doc.textBetween(from, to))) return false;
    dispatch(state.tr.addMark(from, to, schema.mark("link", { href })));
    return true;
}
