import { setPreferences } from "@/lib/preferences.ts";
import { text } from "@/lib/text/text.ts";
import { toast } from "@/ui/toasts.tsx";
import { canPush, turnPushOn } from "./web-push.ts";

/** Whether this browser could show notifications, and has not been told never to. */
export const canNotify = (): boolean => "Notification" in globalThis && Notification.permission !== "denied";

/** Asks the browser. Only ever called from a click. */
export async function allowNotifications(): Promise<void> {
    const isAllowed = "Notification" in globalThis && (await Notification.requestPermission()) === "granted";
    if (!isAllowed) return toast(text("notify.refused"));
    setPreferences({ notify: true });
    // The settings say what is wrong, if the person looks there.
    if (canPush()) turnPushOn().catch(() => {});
}
