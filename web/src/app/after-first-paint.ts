/** What the page does once it is drawn. */

// Code is read in the computer's own font until this one is there: it is as large as half of the first script.
import "@fontsource-variable/geist-mono/index.css";
import { session } from "@/lib/session.ts";
import { settleSignOut } from "@/lib/sign-out.ts";
import { followOtherTabs } from "./other-tabs.ts";
import { showRefusedChanges } from "./refused-changes.ts";
import { saveSnapshotOnHide } from "./save-snapshot.ts";

const KEEP_AFTER_MS = 2_000;

followOtherTabs();
saveSnapshotOnHide();
showRefusedChanges();
if (session.get() !== "signed-in") void settleSignOut();

/** Lets `sw.js` keep the page. Not while developing: it would show yesterday's files. */
async function keepPage(): Promise<void> {
    if (import.meta.env.PROD) await navigator.serviceWorker?.register("/sw.js");
}
// Storing all parts takes as much processor time as showing the page, so it waits until that is done.
setTimeout(() => {
    keepPage().catch(() => {
        // Forbidden here: then the page needs its server.
    });
}, KEEP_AFTER_MS);
