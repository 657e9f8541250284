/** A message as plain text, for notifications, titles and screen readers. */

import { client, nameAt, type Place } from "@/lib/client.ts";
import { text as say } from "@/lib/text/text.ts";
import { emojiNames } from "@/parts/emoji/names.ts";
import { parse } from "./parse.ts";
import { wordsOf } from "./plain-text.ts";
import type { Inline } from "./tree.ts";

/** `place` is where the text was written, which decides the nicknames of the people it mentions. */
export function excerptOf(text: string, max = 200, place?: Place): string {
    // Parse before truncating, or a cut-off spoiler would be revealed.
    const plain = wordsOf(parse(text))
        .map((node) => plainOf(node, place))
        .join("")
        .trim();
    const letters = [...plain];
    return letters.length > max
        ? `${letters
              .slice(0, max - 1)
              .join("")
              .trimEnd()}…`
        : plain;
}

function plainOf(node: Inline, place: Place): string {
    if (typeof node === "string") return node;
    switch (node.type) {
        case "code":
            return node.text;
        case "user":
            return `@${nameAt(client.state.users.get(node.id), place) ?? say("common.someone")}`;
        case "role":
            return say("markdown.role");
        case "room":
            return `#${client.state.rooms.get().get(node.id)?.name ?? say("markdown.unknownRoom")}`;
        case "everyone":
            return node.word;
        case "emoji":
            return emojiNames.get()?.get(node.name.toLowerCase()) ?? `:${node.name}:`;
        case "spoiler":
            return say("markdown.spoiler");
        default:
            return node.children.map((child) => plainOf(child, place)).join("");
    }
}
