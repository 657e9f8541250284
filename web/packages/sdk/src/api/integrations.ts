/** Webhooks, bots and slash commands. */

import type { Api } from "../api.ts";
import type {
    Bot,
    Command,
    CommunityId,
    CreateWebhook,
    MadeBot,
    MadeWebhook,
    Page,
    RoomId,
    UserId,
    Webhook,
    WebhookDelivery,
} from "../types.ts";

const of = (id: CommunityId) => `/v1/communities/${id}`;

export const listWebhooks = (api: Api, id: CommunityId): Promise<Webhook[]> => api.list(`${of(id)}/webhooks`);

export const createWebhook = (api: Api, id: CommunityId, request: CreateWebhook): Promise<MadeWebhook> =>
    api.call("POST", `${of(id)}/webhooks`, request);

export const pauseWebhook = (
    api: Api,
    id: CommunityId,
    webhook: string,
    paused: boolean,
): Promise<Webhook & { path?: string }> => api.call("PATCH", `${of(id)}/webhooks/${webhook}`, { paused });

export const deleteWebhook = (api: Api, id: CommunityId, webhook: string): Promise<null> =>
    api.call("DELETE", `${of(id)}/webhooks/${webhook}`);

export const webhookDeliveries = (
    api: Api,
    id: CommunityId,
    webhook: string,
    cursor = "",
): Promise<Page<WebhookDelivery>> => api.page(`${of(id)}/webhooks/${webhook}/deliveries`, cursor);

export const resendDelivery = (
    api: Api,
    id: CommunityId,
    webhook: string,
    delivery: string,
): Promise<WebhookDelivery> => api.call("POST", `${of(id)}/webhooks/${webhook}/deliveries/${delivery}/resend`);

export const listBots = (api: Api, id: CommunityId): Promise<Bot[]> => api.list(`${of(id)}/bots`);

export const createBot = (api: Api, id: CommunityId, name: string, permissions: string): Promise<MadeBot> =>
    api.call("POST", `${of(id)}/bots`, { name, permissions });

/** Gives the bot a new token; the old one stops working. */
export const resetBot = (api: Api, id: CommunityId, bot: UserId): Promise<MadeBot> =>
    api.call("POST", `${of(id)}/bots/${bot}/token`);

export const deleteBot = (api: Api, id: CommunityId, bot: UserId): Promise<null> =>
    api.call("DELETE", `${of(id)}/bots/${bot}`);

export const listCommands = (api: Api, id: CommunityId): Promise<Command[]> => api.list(`${of(id)}/commands`);

export const runCommand = (api: Api, room: RoomId, name: string, text: string): Promise<null> =>
    api.call("POST", `/v1/rooms/${room}/commands`, { name, text });
