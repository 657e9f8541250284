/** Emoji by name, as the server knows them. The list is loaded when the first name is to be drawn. */

import { createStore } from "@/lib/store.ts";

export const emojiNames = createStore<ReadonlyMap<string, string> | null>(null);

let isRequested = false;

export function loadEmojiNames(): void {
    if (isRequested) return;
    isRequested = true;
    import("./list.ts").then(
        ({ emojiList }) =>
            emojiNames.set(
                new Map(emojiList.flatMap(({ emoji, names }) => names.map((name) => [name, emoji] as const))),
            ),
        () => {
            // Retry when the next name is rendered.
            isRequested = false;
        },
    );
}
