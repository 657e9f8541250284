/** The sign-in state. It starts from a flag stored on the last visit, until the server confirms or corrects it. */

import { client, useValue } from "@/lib/client.ts";
import { clearSnapshot, restoreSnapshot } from "@/lib/snapshot.ts";
import { mayLoadMore } from "@/lib/soon.ts";
import { load, save } from "@/lib/storage.ts";
import { createStore } from "@/lib/store.ts";

/** `ended` means that the server ended the session. */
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
    // Deferred, or network inspectors would parse the first script again to record the request's initiator.
    queueMicrotask(() => client.start());
}
// Without the flag, `public/appearance.js` has checked whether the cookie is still valid.
void (globalThis as { hasCookie?: Promise<unknown> }).hasCookie?.then((isThere) => isThere === true && signedIn());
addEventListener("online", () => client.wake());
document.addEventListener("visibilitychange", () => {
    client.setHidden(document.hidden);
    if (document.hidden) client.save();
    else client.wake();
});

export const useSession = (): Session => useValue(session);

/** Call after a successful sign-in. */
export function signedIn(): void {
    client.start();
    set("signed-in");
    mayLoadMore();
}
