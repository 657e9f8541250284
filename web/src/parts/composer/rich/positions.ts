/** Maps positions between Markdown and its document, by inserting a sentinel character and finding it again. */

import type { Node } from "prosemirror-model";
import { EditorState, Selection } from "prosemirror-state";
import { read } from "./read.ts";

/** The sentinel, from Unicode's private use area. */
const SENTINEL = "\ue000";

export function positionInDocument(doc: Node, text: string, at: number, toSource: (text: string) => string): number {
    const end = Selection.atEnd(doc).head;
    if (at >= text.length) return end;
    const marked = read(toSource(text.slice(0, at) + SENTINEL + text.slice(at)));
    let found = end;
    // Next to some delimiters, the sentinel changes how the text parses.
    if (marked.content.size !== doc.content.size + 1) return end;
    marked.descendants((node, place) => {
        const offset = node.text?.indexOf(SENTINEL) ?? -1;
        if (offset >= 0) found = place + offset;
    });
    return found;
}

export function positionInText(doc: Node, text: string, at: number, write: (doc: Node) => string): number {
    const marked = write(EditorState.create({ doc }).tr.insertText(SENTINEL, at).doc);
    const place = marked.indexOf(SENTINEL);
    return marked.replace(SENTINEL, "") === text ? place : text.length;
}
