/** Nicknames, and the members of a community by id or role. */

import type { Api } from "../api.ts";
import type { CommunityId, Member, Page, RoleCount, UserId } from "../types.ts";
import { query } from "./query.ts";

/** Sets a member's name in one community; `null` removes it. */
export const setNickname = (api: Api, community: CommunityId, user: UserId, nickname: string | null): Promise<Member> =>
    api.call("PATCH", `/v1/communities/${community}/members/${user}`, { nickname });

/** Up to 100 members at once, in any order; people who are not members are left out. */
export const readMembers = async (api: Api, community: CommunityId, users: readonly UserId[]): Promise<Member[]> =>
    (await api.page<Member>(`/v1/communities/${community}/members?ids=${users.join(",")}`)).items;

export const listRoleMembers = (api: Api, community: CommunityId, role: string, cursor = ""): Promise<Page<Member>> =>
    api.page(`/v1/communities/${community}/members${query({ role })}`, cursor);

/** How many members hold each role. */
export const listRoleCounts = (api: Api, community: CommunityId): Promise<RoleCount[]> =>
    api.list(`/v1/communities/${community}/role-counts`);
