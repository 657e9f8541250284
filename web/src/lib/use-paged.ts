import type { Page } from "@hubbub/sdk";
import { type Loaded, useLoaded } from "./use-loaded.ts";

export interface Paged<T> extends Loaded<Page<T>> {
    /** Appends the next page. */
    more: () => Promise<void>;
}

/** Like `useLoaded`, for a list that comes in pages. A reload returns to the first page. */
export function usePaged<T>(key: string, load: (cursor: string) => Promise<Page<T>>): Paged<T> {
    const loaded = useLoaded(key, () => load(""));
    const more = async () => {
        const cursor = loaded.value?.next;
        if (!cursor) return;
        const next = await load(cursor);
        // After a double click or a change of filter, this page no longer continues the list.
        loaded.change((known) => (known.next === cursor ? { ...next, items: [...known.items, ...next.items] } : known));
    };
    return { ...loaded, more };
}
