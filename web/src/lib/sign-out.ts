/**
 * Signing out. Only the server can revoke the cookie. If it is unreachable, the page forgets the person anyway and
 * repeats the request at its next start.
 */

import { navigate } from "wouter/use-browser-location";
import { client } from "./client.ts";
import { LEVELS_COPY } from "./notification-levels.ts";
import { routes } from "./routes.ts";
import { session } from "./session.ts";
import { clearSnapshot } from "./snapshot.ts";
import { load, save } from "./storage.ts";

const TIMEOUT_MS = 4_000;

export async function signOut(): Promise<void> {
    // Cleared first, so that a full storage has room for the sign-out flag.
    clearSnapshot();
    save("recent-searches", null);
    save(LEVELS_COPY, null);
    save("session", { signedIn: false, isOwed: true });
    const patience = new Promise<false>((resolve) => setTimeout(resolve, TIMEOUT_MS, false));
    if (await Promise.race([client.signOut(), patience])) {
        save("session", { signedIn: false });
        // A full page load leaves none of this person's data in memory.
        location.assign(routes.signIn);
    } else {
        // Without the server, a new page cannot be loaded.
        navigate(routes.signIn);
        session.set("signed-out");
    }
}

/** Repeats a sign-out that did not reach the server. */
export async function settleSignOut(): Promise<void> {
    const isOwed = () => load("session", { isOwed: false }).isOwed;
    if (isOwed() && (await client.api.signOut()) && isOwed()) save("session", { signedIn: false });
}
