/** The page's synchronisation of drafts with the person's other devices. */

import { DraftSync } from "@hubbub/sdk";
import { client } from "@/lib/client.ts";
import { deferred } from "@/lib/deferred.ts";

export const draftSync = new DraftSync(client, { defer: deferred });

/** Returns a function that stops following. */
export function followDrafts(): () => void {
    const listening = new AbortController();
    const { signal } = listening;
    document.addEventListener("visibilitychange", () => document.hidden && draftSync.flush(), { signal });
    addEventListener("pagehide", () => draftSync.flush(), { signal });
    signal.addEventListener("abort", draftSync.follow());
    return () => listening.abort();
}
