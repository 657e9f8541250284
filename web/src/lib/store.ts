/** An observable value for the page's local state. Views subscribe with `useValue`. */

import type { Readable } from "@hubbub/sdk";

export interface Store<T> extends Readable<T> {
    set(value: T): void;
}

export function createStore<T>(value: T): Store<T> {
    const watchers = new Set<() => void>();
    return {
        get: () => value,
        set: (next) => {
            if (Object.is(next, value)) return;
            value = next;
            for (const watcher of [...watchers]) watcher();
        },
        subscribe: (changed) => {
            watchers.add(changed);
            return () => void watchers.delete(changed);
        },
    };
}
