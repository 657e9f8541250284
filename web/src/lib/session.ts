/** Whether somebody is signed in. Known at once from a mark of the last visit; the server has the last word. */

import { client, useValue } from "@/lib/client.ts";
import { clearSnapshot, restoreSnapshot } from "@/lib/snapshot.ts";
import { mayLoadMore } from "@/lib/soon.ts";
import { load, save } from "@/lib/storage.ts";
import { createStore } from "@/lib/store.ts";

/** `ended` by the server, and not by the person. */
type Session = "signed-in" | "signed-out" | "ended";

export const session = createStore<Session>(load("session", { signedIn: false }).signedIn ? "signed-in" : "signed-out");

function set(next: Session): void {
    save("session", { signedIn: next === "signed-in" });
    if (next !== "signed-in") clearSnapshot();
    session.set(next);
}

client.setHidden(document.hidden);
client.on("ended", () => set("ended"));
if (session.get() === "signed-in") {
    restoreSnapshot();
    // Not within the page's first script, which tools that watch the line would read once more to say where it began.
    queueMicrotask(() => client.start());
}
// Without a mark, `public/appearance.js` has asked whether the cookie is still there.
void (globalThis as { hasCookie?: Promise<unknown> }).hasCookie?.then((isThere) => isThere === true && signedIn());
addEventListener("online", () => client.wake());
document.addEventListener("visibilitychange", () => {
    client.setHidden(document.hidden);
    if (document.hidden) client.save();
    else client.wake();
});

export const useSession = (): Session => useValue(session);

/** To be called when the server has let somebody in. */
export function signedIn(): void {
    client.start();
    set("signed-in");
    mayLoadMore();
}
