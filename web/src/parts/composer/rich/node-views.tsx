/** Renders mentions, emoji and tasks in the rich text field as they appear in messages. */

import type { Node } from "prosemirror-model";
import type { EditorView, NodeView, NodeViewConstructor } from "prosemirror-view";
import type { ReactNode } from "react";
import { createRoot } from "react-dom/client";
import { text } from "@/lib/text/text.ts";
import { EmojiName } from "@/parts/markdown/emoji-name.tsx";
import { PersonMention, RoleMention, RoomMention } from "@/parts/markdown/mentions.tsx";
import css from "./rich.module.css";

function drawn(content: ReactNode): NodeView {
    const dom = document.createElement("span");
    const root = createRoot(dom);
    root.render(content);
    return { dom, destroy: () => root.unmount(), ignoreMutation: () => true };
}

function mention({ attrs: { kind, id } }: Node): NodeView {
    if (kind === "role") return drawn(<RoleMention id={id} />);
    return drawn(kind === "room" ? <RoomMention id={id} isQuiet /> : <PersonMention id={id} isQuiet />);
}

function item({ attrs: { checked } }: Node, view: EditorView, getPos: () => number | undefined): NodeView {
    const dom = document.createElement("li");
    dom.dir = "auto";
    const isSame = (node: Node) => node.type.name === "item" && (node.attrs.checked === null) === (checked === null);
    if (checked === null) return { dom, contentDOM: dom, update: isSame };

    const [box, contentDOM] = [document.createElement("input"), document.createElement("div")];
    dom.className = css.task ?? "";
    box.type = "checkbox";
    box.checked = checked;
    box.contentEditable = "false";
    box.ariaLabel = text("composer.task");
    box.addEventListener("change", () => {
        const at = getPos();
        if (at !== undefined) view.dispatch(view.state.tr.setNodeAttribute(at, "checked", box.checked));
        view.focus();
    });
    dom.append(box, contentDOM);
    return {
        dom,
        contentDOM,
        update(node) {
            if (isSame(node) && node.attrs.checked !== null) box.checked = node.attrs.checked;
            return isSame(node);
        },
        stopEvent: ({ target }) => target === box,
        ignoreMutation: ({ target }) => target === box || target === dom,
    };
}

export const nodeViews: Record<string, NodeViewConstructor> = {
    mention,
    item,
    emoji: ({ attrs: { name } }) => drawn(<EmojiName name={name} />),
};
