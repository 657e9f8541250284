/** Keeps relative times current: "3 minutes ago", "Today". */

import { useSyncExternalStore } from "react";

const TICK_MS = 1_000;

const watchers = new Set<() => void>();
let timer: ReturnType<typeof setInterval> | undefined;

function subscribe(changed: () => void): () => void {
    if (!watchers.size) timer = setInterval(() => watchers.forEach((watcher) => void watcher()), TICK_MS);
    watchers.add(changed);
    return () => {
        watchers.delete(changed);
        if (!watchers.size) clearInterval(timer);
    };
}

/** Calls `words` every second, and redraws the view only when the result differs. */
export const useLiveText = (words: () => string): string => useSyncExternalStore(subscribe, words);

export const LiveText = ({ words }: { words: () => string }): string => useLiveText(words);
