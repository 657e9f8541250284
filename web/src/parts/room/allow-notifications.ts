import { setPreferences } from "@/lib/preferences.ts";
import { text } from "@/lib/text/text.ts";
import { toast } from "@/ui/toasts.tsx";
import { canPush, turnPushOn } from "./web-push.ts";

/** Whether this browser supports notifications and has not denied them. */
export const canNotify = (): boolean => "Notification" in globalThis && Notification.permission !== "denied";

/** Requests the browser's permission. Must be called from a click. */
export async function allowNotifications(): Promise<void> {
    const isAllowed = "Notification" in globalThis && (await Notification.requestPermission()) === "granted";
    if (!isAllowed) return toast(text("notify.refused"));
    setPreferences({ notify: true });
    // The settings page shows any failure.
    if (canPush()) turnPushOn().catch(() => {});
}
