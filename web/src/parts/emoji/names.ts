/** Emoji by name, as the server knows them. The list is loaded when the first name is to be drawn. */

import { createStore } from "@/lib/store.ts";

export const emojiNames = createStore<ReadonlyMap<string, string> | null>(null);

let isAsked = false;

export function loadEmojiNames(): void {
    if (isAsked) return;
    isAsked = true;
    import("./list.ts").then(
        ({ emojiList }) =>
            emojiNames.set(
                new Map(emojiList.flatMap(({ emoji, names }) => names.map((name) => [name, emoji] as const))),
            ),
        () => {
            // Retry when the next name is rendered.
            isAsked = false;
        },
    );
}
