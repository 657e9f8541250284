/**
 * After an update the server has no parts of the old page any more. Who needs one gets the new page: once, and only where
 * there is a new one.
 */

import { load, save } from "@/lib/storage.ts";

const RELOAD_MS_MIN = 60_000;

addEventListener("vite:preloadError", async () => {
    const page = await fetch("/").then(
        (answer) => answer.text(),
        () => "",
    );
    // Every page names its first script, and this is ours.
    const isNew = page.includes('src="/assets/') && !page.includes(new URL(import.meta.url).pathname);
    const at = Date.now();
    const isLongAgo = Math.abs(at - load("reloaded", { at: 0 }).at) > RELOAD_MS_MIN;
    // What cannot be noted could go on in a ring.
    if (isNew && isLongAgo && save("reloaded", { at })) location.reload();
});
