/** Personal lists: favourites, unread marks, drafts, and saved and scheduled messages. */

import type { Api, CallOptions } from "../api.ts";
import type { Draft, Page, RoomId, RoomPreference, SavedMessage, ScheduledMessage, Seq, Timestamp } from "../types.ts";

export const listRoomPreferences = (api: Api): Promise<RoomPreference[]> => api.list("/v1/users/@me/room-preferences");

export const setFavourite = (api: Api, room: RoomId, on: boolean): Promise<null> =>
    api.call(on ? "PUT" : "DELETE", `/v1/rooms/${room}/favourite`);

/** Marks a room as unread from `seq` on; `null` removes the mark. */
export const setUnreadFrom = (api: Api, room: RoomId, seq: Seq | null): Promise<null> =>
    seq === null
        ? api.call("DELETE", `/v1/rooms/${room}/unread`)
        : api.call("PUT", `/v1/rooms/${room}/unread`, { seq });

/** `withRemoved` adds the drafts that were removed last, with an empty text and the time of their removal. */
export const listDrafts = (api: Api, { withRemoved = false } = {}): Promise<Draft[]> =>
    api.list(`/v1/users/@me/drafts${withRemoved ? "?with_removed=true" : ""}`);

/** Replaces the draft on the server; an empty text removes it. `DraftSync` does this for `client.drafts`. */
export const saveDraft = (api: Api, room: RoomId, text: string, options?: CallOptions): Promise<Draft> =>
    api.call("PUT", `/v1/users/@me/drafts/${room}`, { text }, options);

export const deleteDraft = (api: Api, room: RoomId): Promise<null> =>
    api.call("DELETE", `/v1/users/@me/drafts/${room}`);

export const listSaved = (api: Api, cursor = ""): Promise<Page<SavedMessage>> =>
    api.page("/v1/users/@me/saved", cursor);

/** Saves a message, or replaces its reminder. */
export const saveMessage = (api: Api, room: RoomId, seq: Seq, remindAt?: Timestamp): Promise<null> =>
    api.call("PUT", `/v1/users/@me/saved/${room}/${seq}`, { remind_at: remindAt });

export const unsaveMessage = (api: Api, room: RoomId, seq: Seq): Promise<null> =>
    api.call("DELETE", `/v1/users/@me/saved/${room}/${seq}`);

export const listScheduled = (api: Api, cursor = ""): Promise<Page<ScheduledMessage>> =>
    api.page("/v1/users/@me/scheduled", cursor);

/** Schedules a message, or replaces the one with this key. */
export const scheduleMessage = (
    api: Api,
    { key, room, text, send_at }: Omit<ScheduledMessage, "failure">,
): Promise<ScheduledMessage> => api.call("PUT", `/v1/users/@me/scheduled/${key}`, { room, text, send_at });

export const unscheduleMessage = (api: Api, key: string): Promise<null> =>
    api.call("DELETE", `/v1/users/@me/scheduled/${key}`);
