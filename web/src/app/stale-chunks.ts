/**
 * After an upgrade, the server no longer has the old build's chunks. If one fails to load and a new build exists, the
 * page reloads once.
 */

import { load, save } from "@/lib/storage.ts";

const RELOAD_MS_MIN = 60_000;

addEventListener("vite:preloadError", async () => {
    const page = await fetch("/").then(
        (answer) => answer.text(),
        () => "",
    );
    // The build is new if its page does not reference this script.
    const isNew = page.includes('src="/assets/') && !page.includes(new URL(import.meta.url).pathname);
    const at = Date.now();
    const isLongAgo = Math.abs(at - load("reloaded", { at: 0 }).at) > RELOAD_MS_MIN;
    // Reload only if the time was saved, to prevent a reload loop.
    if (isNew && isLongAgo && save("reloaded", { at })) location.reload();
});
