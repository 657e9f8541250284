/** Set-up that runs after the first paint. */

// This font is large, so code uses the system's monospace font until it loads.
import "@fontsource-variable/geist-mono/index.css";
import { session } from "@/lib/session.ts";
import { settleSignOut } from "@/lib/sign-out.ts";
import { followOtherTabs } from "./other-tabs.ts";
import { showRefusedChanges } from "./refused-changes.ts";
import { saveSnapshotOnHide } from "./save-snapshot.ts";

const REGISTER_DELAY_MS = 2_000;

followOtherTabs();
saveSnapshotOnHide();
showRefusedChanges();
if (session.get() !== "signed-in") void settleSignOut();

/** Registers `sw.js`, except in development, where it would serve stale files. */
async function registerServiceWorker(): Promise<void> {
    if (import.meta.env.PROD) await navigator.serviceWorker?.register("/sw.js");
}
// Caching all chunks costs as much CPU as rendering the page, so it is delayed.
setTimeout(() => {
    registerServiceWorker().catch(() => {
        // Service workers are blocked, so the page cannot start offline.
    });
}, REGISTER_DELAY_MS);
