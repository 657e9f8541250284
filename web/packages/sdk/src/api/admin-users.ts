/** All accounts of the installation, their tokens, and who owns which community. */

import type { Api } from "../api.ts";
import type { Account, CommunityId, CreateUser, OwnedCommunity, Page, PasswordReset, Token, UserId } from "../types.ts";
import { query } from "./query.ts";

/** A page of accounts. `name` filters by prefix. */
export const listAccounts = (api: Api, name?: string, cursor?: string | null): Promise<Page<Account>> =>
    api.page(`/v1/admin/users${query({ name })}`, cursor ?? "");

export const readAccount = (api: Api, id: UserId): Promise<Account> => api.call("GET", `/v1/admin/users/${id}`);

export const createAccount = (api: Api, body: CreateUser): Promise<Account> =>
    api.call("POST", "/v1/admin/users", body);

/** Ends all sessions. `successor` takes over what only this account owns. */
export const disableAccount = (api: Api, id: UserId, successor?: string): Promise<Account> =>
    api.call("POST", `/v1/admin/users/${id}/disable`, { successor });

export const enableAccount = (api: Api, id: UserId): Promise<Account> =>
    api.call("POST", `/v1/admin/users/${id}/enable`);

/** Makes somebody an owner of the installation. */
export const promoteAccount = (api: Api, id: UserId): Promise<Account> =>
    api.call("POST", `/v1/admin/users/${id}/promote`);

export const demoteAccount = (api: Api, id: UserId, successor?: string): Promise<Account> =>
    api.call("POST", `/v1/admin/users/${id}/demote`, { successor });

/** Without `password`, the response has a one-time password and a link for replacing it. */
export const resetPassword = (api: Api, id: UserId, password?: string): Promise<PasswordReset> =>
    api.call("POST", `/v1/admin/users/${id}/reset-password`, { password });

/** All API tokens, or one account's. */
export const listAllTokens = (api: Api, user?: UserId, cursor?: string | null): Promise<Page<Token>> =>
    api.page(`/v1/admin/tokens${query({ user })}`, cursor ?? "");

export const revokeAnyToken = (api: Api, id: string): Promise<Token> =>
    api.call("POST", `/v1/admin/tokens/${id}/revoke`);

export const listOwnedCommunities = (api: Api, name?: string, cursor?: string | null): Promise<Page<OwnedCommunity>> =>
    api.page(`/v1/admin/communities${query({ name })}`, cursor ?? "");

export const setCommunityOwner = (api: Api, community: CommunityId, user: string): Promise<OwnedCommunity> =>
    api.call("PUT", `/v1/admin/communities/${community}/owner`, { user });
