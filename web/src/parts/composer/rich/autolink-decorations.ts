import type { Node } from "prosemirror-model";
import { Plugin } from "prosemirror-state";
import { Decoration, DecorationSet } from "prosemirror-view";
import markdown from "@/parts/markdown/markdown.module.css";
import type { Names } from "../names.ts";
import { autolinksOf } from "./autolinks.ts";
import css from "./rich.module.css";

/** Highlights text that will become a link or a mention automatically. */
export function autolinkDecorations(names: () => Names): Plugin<DecorationSet> {
    const decorate = (doc: Node): DecorationSet => {
        const found: Decoration[] = [];
        const known = names();
        doc.descendants((node, at, parent) => {
            if (!node.isText || parent?.type.spec.code || node.marks.some(({ type }) => type.name === "code")) return;
            for (const { from, to, node: live } of autolinksOf(node, known)) {
                if (live.type === "emoji") continue;
                const name = live.type === "link" ? css.address : markdown.mention;
                found.push(Decoration.inline(at + from, at + to, { class: name ?? "" }));
            }
        });
        return DecorationSet.create(doc, found);
    };
    const plugin: Plugin<DecorationSet> = new Plugin({
        state: {
            init: (_, { doc }) => decorate(doc),
            apply: (tr, before) => {
                if (!tr.docChanged) return before;
                // Changing the surrounding elements would abort an IME composition.
                return tr.getMeta("composition") ? before.map(tr.mapping, tr.doc) : decorate(tr.doc);
            },
        },
        props: { decorations: (state) => plugin.getState(state) },
    });
    return plugin;
}
