/** The inbox, keywords and quiet hours, and Web Push. */

import type { Api } from "../api.ts";
import type { InboxItem, NotificationSettings, Page, PushStatus, PushTest } from "../types.ts";

export const listMentions = (api: Api, cursor = ""): Promise<Page<InboxItem>> =>
    api.page("/v1/users/@me/mentions", cursor);

export const readNotificationSettings = (api: Api): Promise<NotificationSettings> =>
    api.call("GET", "/v1/users/@me/notification-settings");

export const setNotificationSettings = (api: Api, settings: NotificationSettings): Promise<null> =>
    api.call("PUT", "/v1/users/@me/notification-settings", settings);

export const readPushStatus = (api: Api): Promise<PushStatus> => api.call("GET", "/v1/push");

/** `subscription` is a browser's `PushSubscription`. */
export const subscribeToPush = (api: Api, subscription: object): Promise<null> =>
    api.call("PUT", "/v1/push/subscription", subscription);

export const unsubscribeFromPush = (api: Api): Promise<null> => api.call("DELETE", "/v1/push/subscription");

export const testPush = (api: Api): Promise<PushTest> => api.call("POST", "/v1/push/test");
