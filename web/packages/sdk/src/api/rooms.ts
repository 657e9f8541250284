/** Rooms, their members, rights and notification levels. */

import type { Api, CallOptions } from "../api.ts";
import type {
    CommunityId,
    CreateRoom,
    Explained,
    Member,
    MemberWindow,
    MentionSuggestions,
    NotificationLevel,
    Page,
    RetentionPreview,
    Room,
    RoomId,
    RoomNotificationLevel,
    Timestamp,
    UpdateRoom,
    UserId,
} from "../types.ts";
import { query } from "./query.ts";

export const createRoom = (api: Api, community: CommunityId, body: CreateRoom): Promise<Room> =>
    api.call("POST", `/v1/communities/${community}/rooms`, body);

export const readRoom = (api: Api, room: RoomId): Promise<Room> => api.call("GET", `/v1/rooms/${room}`);

/** An empty `category` takes the room out of its category. */
export const updateRoom = (api: Api, room: RoomId, changes: UpdateRoom): Promise<Room> =>
    api.call("PATCH", `/v1/rooms/${room}`, changes);

/** What `retention_days` would remove from a room and its threads now. */
export const previewRoomRetention = (api: Api, room: RoomId, days: number): Promise<RetentionPreview> =>
    api.call("GET", `/v1/rooms/${room}/retention${query({ days })}`);

export const deleteRoom = (api: Api, room: RoomId): Promise<null> => api.call("DELETE", `/v1/rooms/${room}`);

/** A page of the people who can read the room. `q` filters by the start of a name. */
export const listRoomMembers = (
    api: Api,
    room: RoomId,
    { q, cursor }: { q?: string; cursor?: string | null } = {},
    options?: CallOptions,
): Promise<Page<Member>> => api.page(`/v1/rooms/${room}/members${query({ q })}`, cursor ?? "", options);

/** For rooms with members of their own: private ones, groups and threads. */
export const addRoomMember = (api: Api, room: RoomId, user: UserId): Promise<null> =>
    api.call("PUT", `/v1/rooms/${room}/members/${user}`);

export const removeRoomMember = (api: Api, room: RoomId, user: UserId): Promise<null> =>
    api.call("DELETE", `/v1/rooms/${room}/members/${user}`);

export const leaveRoom = (api: Api, room: RoomId): Promise<null> => removeRoomMember(api, room, "@me");

/** Accepts or declines a conversation that a stranger began. The sender is not told. */
export const answerRequest = (api: Api, room: RoomId, accept: boolean): Promise<null> =>
    api.call("PUT", `/v1/rooms/${room}/request`, { accept });

/** A person's rights in a room, and where each comes from. */
export const explainRights = (api: Api, room: RoomId, user: UserId): Promise<Explained> =>
    api.call("GET", `/v1/rooms/${room}/permissions/${user}/explain`);

/** The rooms for which the person has chosen a notification level. */
export const listNotificationLevels = (api: Api): Promise<RoomNotificationLevel[]> =>
    api.list("/v1/users/@me/notification-levels");

/** A room or thread, or a whole community. */
export type LevelScope = RoomId | { community: CommunityId };

const levelPath = (of: LevelScope) =>
    `/v1/${typeof of === "string" ? `rooms/${of}` : `communities/${of.community}`}/notification-level`;

/** With `until`, the level expires at that time. */
export const setNotificationLevel = (
    api: Api,
    of: LevelScope,
    level: NotificationLevel,
    until?: Timestamp,
): Promise<null> => api.call("PUT", levelPath(of), { level, until }, { keepalive: true });

/** Returns to the default level. */
export const clearNotificationLevel = (api: Api, of: LevelScope): Promise<null> =>
    api.call("DELETE", levelPath(of), undefined, { keepalive: true });

/** Up to 100 entries of the room's member list, starting at `from`. */
export const readMemberWindow = (api: Api, room: RoomId, from: number): Promise<MemberWindow> =>
    api.call("GET", `/v1/rooms/${room}/member-list?from=${from}&limit=100`);

/** Suggests people and roles for a mention that starts with `q`. */
export const suggestMentions = (
    api: Api,
    room: RoomId,
    q: string,
    options?: CallOptions,
): Promise<MentionSuggestions> =>
    api.call("GET", `/v1/rooms/${room}/mention-suggestions${query({ q })}`, undefined, options);
