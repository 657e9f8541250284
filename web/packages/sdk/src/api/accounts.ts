/** The user's account, sessions and API tokens. */

import type { Api } from "../api.ts";
import type { Device, MadeToken, Me, NewToken, Page, Token, UpdateMe, User, UserId } from "../types.ts";

export const readMe = (api: Api): Promise<Me> => api.call("GET", "/v1/users/@me");

/** A new password needs `current_password`, and ends the other sessions unless `keep_sessions` is set. */
export const updateMe = (api: Api, changes: UpdateMe): Promise<Me> => api.call("PATCH", "/v1/users/@me", changes);

export const readUser = (api: Api, user: UserId): Promise<User> => api.call("GET", `/v1/users/${user}`);

/** Up to 100 accounts at once, in any order. Unknown ids are omitted. */
export const readUsers = async (api: Api, users: readonly UserId[]): Promise<User[]> =>
    (await api.call<Page<User>>("GET", `/v1/users?ids=${users.join(",")}`)).items;

/** The account's sessions, newest first. */
export const listDevices = (api: Api): Promise<Device[]> => api.list("/v1/auth/sessions");

export const signOutDevice = (api: Api, id: string): Promise<null> => api.call("DELETE", `/v1/auth/sessions/${id}`);

/** Signs all devices out but this one. */
export const signOutOthers = (api: Api): Promise<null> => api.call("DELETE", "/v1/auth/sessions");

export const listTokens = (api: Api): Promise<Token[]> => api.list("/v1/auth/tokens");

/** `access_token` is returned only here. */
export const createToken = (api: Api, body: NewToken): Promise<MadeToken> => api.call("POST", "/v1/auth/tokens", body);

export const revokeToken = (api: Api, id: string): Promise<null> => api.call("DELETE", `/v1/auth/tokens/${id}`);
