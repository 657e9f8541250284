/** Recent searches, stored in this browser until sign-out. */

import { client, useMe, useValue } from "@/lib/client.ts";
import { load, save } from "@/lib/storage.ts";
import { createStore } from "@/lib/store.ts";

const KEPT_MAX = 12;

interface Kept {
    /** The user they belong to. Other users of this browser do not see them. */
    readonly of: string;
    readonly texts: readonly string[];
}

const kept = createStore<Kept>(load<Kept>("recent-searches", { of: "", texts: [] }));
const textsOf = (user: string | undefined) => (kept.get().of === user ? kept.get().texts : []);

export const recentSearches = (): readonly string[] => textsOf(client.state.me.get()?.id);

export function useRecentSearches(): readonly string[] {
    useValue(kept);
    return textsOf(useMe()?.id);
}

function keep(texts: readonly string[]): void {
    kept.set({ of: client.state.me.get()?.id ?? "", texts });
    save("recent-searches", texts.length ? kept.get() : null);
}

/** `before` is the search that this one refines, and is replaced by it. */
export function rememberSearch(text: string, before?: string): void {
    const others = recentSearches().filter((other) => other !== text && other !== before);
    if (text) keep([text, ...others].slice(0, KEPT_MAX));
}

export const forgetSearch = (text: string): void => keep(recentSearches().filter((other) => other !== text));
export const forgetSearches = (): void => keep([]);
