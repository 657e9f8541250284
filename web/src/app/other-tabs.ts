/** Applies changes made in other tabs of this browser: the session and the preferences. */

import { client } from "@/lib/client.ts";
import { setPreferences } from "@/lib/preferences.ts";
import { session } from "@/lib/session.ts";
import { load } from "@/lib/storage.ts";
import { chooseLanguage } from "@/lib/text/language.ts";

const changes: Record<string, () => void> = {
    "hubbub.session": followSession,
    "hubbub.preferences": () => {
        setPreferences(load("preferences", {}));
        void chooseLanguage();
    },
};

export function followOtherTabs(): void {
    addEventListener("storage", ({ key }) => changes[key ?? ""]?.());
}

/** Tabs share the cookie, so they are always signed in as the same person. */
function followSession(): void {
    const isIn = load("session", { signedIn: false }).signedIn;
    if (isIn === (session.get() === "signed-in")) return;
    if (isIn) client.start();
    else void client.leave();
    session.set(isIn ? "signed-in" : "signed-out");
}
