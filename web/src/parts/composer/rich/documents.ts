/** Converts between the composer's Markdown, with names as typed, and rich text documents. */

import type { RoomId } from "@hubbub/sdk";
import type { Node } from "prosemirror-model";
import { knownNames } from "../known-names.ts";
import { type Names, toShown, toSource } from "../names.ts";
import { open } from "./read.ts";
import { markdownOf } from "./write.ts";

/** Null if the conversion would change the text's meaning. */
export const documentOf = (text: string, names: Names): Node | null => open(toSource(text, names));

/** Whether a text can be edited as rich text. */
export const canOpen = (text: string, room: RoomId): boolean => documentOf(text, knownNames(room)) !== null;

export function textOf(doc: Node, names: Names): string {
    const source = markdownOf(doc, names);
    const shown = toShown(source, names);
    return toSource(shown, names) === source ? shown : source;
}
