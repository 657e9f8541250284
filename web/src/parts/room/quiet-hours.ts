/** The person's keywords and quiet hours, as the server has them. */

import { type NotificationSettings, readNotificationSettings } from "@hubbub/sdk";
import { client } from "@/lib/client.ts";
import { changes, onChange } from "@/lib/on-change.ts";
import { createStore } from "@/lib/store.ts";

export const notificationSettings = createStore<NotificationSettings | null>(null);

const read = async () => client.state.preferences.get()?.notification_settings ?? readNotificationSettings(client.api);

/** Returns a function that stops following. */
export const followNotificationSettings = (): (() => void) =>
    onChange(changes("notification_settings"), () => read().then(notificationSettings.set, () => {}));

/** Whether `now` lies within the quiet hours. */
export function isQuiet(hours: NotificationSettings["quiet_hours"], now: number): boolean {
    if (!hours) return false;
    const time = new Intl.DateTimeFormat("en-GB", { timeZone: hours.zone, timeStyle: "short" }).format(now);
    const [from, to] = [hours.from.padStart(5, "0"), hours.to.padStart(5, "0")];
    return from <= to ? from <= time && time < to : time >= from || time < to;
}
