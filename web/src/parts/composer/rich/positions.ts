/** The same place in a Markdown text and in its document, found by a letter that is put there and looked for. */

import type { Node } from "prosemirror-model";
import { EditorState, Selection } from "prosemirror-state";
import { read } from "./read.ts";

/** No text has it: it is of nobody's alphabet. */
const LETTER = "\ue000";

export function positionInDocument(doc: Node, text: string, at: number, toSource: (text: string) => string): number {
    const end = Selection.atEnd(doc).head;
    if (at >= text.length) return end;
    const marked = read(toSource(text.slice(0, at) + LETTER + text.slice(at)));
    let found = end;
    // Beside some signs the letter changes what they mean.
    if (marked.content.size !== doc.content.size + 1) return end;
    marked.descendants((node, place) => {
        const offset = node.text?.indexOf(LETTER) ?? -1;
        if (offset >= 0) found = place + offset;
    });
    return found;
}

export function positionInText(doc: Node, text: string, at: number, write: (doc: Node) => string): number {
    const marked = write(EditorState.create({ doc }).tr.insertText(LETTER, at).doc);
    const place = marked.indexOf(LETTER);
    return marked.replace(LETTER, "") === text ? place : text.length;
}
