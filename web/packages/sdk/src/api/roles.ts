/** Roles, overwrites and categories. Permissions are decimal strings. */

import type { Api } from "../api.ts";
import type { Category, CreateRole, Overwrite, Role, UpdateRole } from "../gen/server.ts";
import type { CommunityId, Explained, RoomId, UserId } from "../types.ts";
import { query } from "./query.ts";

export type { Category, Overwrite, Role };

/** All roles, the highest first. The last is the role of everyone, which has the community's id. */
export async function listRoles(api: Api, id: CommunityId): Promise<Role[]> {
    const roles = await api.list<Role>(`/v1/communities/${id}/roles`);
    return roles.sort((one, other) => other.position - one.position);
}

export const createRole = (api: Api, id: CommunityId, body: CreateRole, reason = ""): Promise<Role> =>
    api.call("POST", `/v1/communities/${id}/roles${query({ reason })}`, body);

export const updateRole = (api: Api, id: CommunityId, role: string, changes: UpdateRole, reason = ""): Promise<Role> =>
    api.call("PATCH", `/v1/communities/${id}/roles/${role}${query({ reason })}`, changes);

export const deleteRole = (api: Api, id: CommunityId, role: string, reason = ""): Promise<null> =>
    api.call("DELETE", `/v1/communities/${id}/roles/${role}${query({ reason })}`);

/** Any member may take or drop a role that is `self_assignable`. */
export const setMemberRole = (api: Api, id: CommunityId, user: UserId, role: string, on: boolean): Promise<null> =>
    api.call(on ? "PUT" : "DELETE", `/v1/communities/${id}/members/${user}/roles/${role}`);

export const setPersonalRights = (api: Api, id: CommunityId, user: UserId, permissions: string): Promise<null> =>
    api.call("PUT", `/v1/communities/${id}/members/${user}/permissions`, { permissions });

/** A member's rights in the community as a whole, and the rule that decides each. */
export const explainCommunityRights = (api: Api, id: CommunityId, user: UserId): Promise<Explained> =>
    api.call("GET", `/v1/communities/${id}/permissions/${user}/explain`);

// ── Categories and overwrites ────────────────────────────────────────────────────────────────────

export type OverwritePlace = { room: RoomId } | { community: CommunityId; category: string };

const pathOf = (place: OverwritePlace): string =>
    "room" in place
        ? `/v1/rooms/${place.room}`
        : `/v1/communities/${place.community}/categories/${encodeURIComponent(place.category)}`;

export const listCategories = (api: Api, id: CommunityId): Promise<Category[]> =>
    api.list(`/v1/communities/${id}/categories`);

/** With `visibleTo` the category is private: only these roles can see its rooms. */
export const createCategory = (
    api: Api,
    id: CommunityId,
    name: string,
    visibleTo?: readonly string[],
): Promise<Category> => api.call("POST", `/v1/communities/${id}/categories`, { name, visible_to: visibleTo });

/** Refused while the category has rooms. */
export const deleteCategory = (api: Api, community: CommunityId, category: string): Promise<null> =>
    api.call("DELETE", pathOf({ community, category }));

export const listOverwrites = (api: Api, room: RoomId): Promise<Overwrite[]> =>
    api.list(`/v1/rooms/${room}/overwrites`);

/** `subject` is a role or a user. */
export const setOverwrite = (
    api: Api,
    place: OverwritePlace,
    subject: string,
    body: { allow: string; deny: string },
    reason = "",
): Promise<null> => api.call("PUT", `${pathOf(place)}/overwrites/${subject}${query({ reason })}`, body);

export const deleteOverwrite = (api: Api, place: OverwritePlace, subject: string, reason = ""): Promise<null> =>
    api.call("DELETE", `${pathOf(place)}/overwrites/${subject}${query({ reason })}`);

/** Replaces a room's overwrites with those of its category. */
export const copyOverwrites = (api: Api, room: RoomId): Promise<null> =>
    api.call("POST", `/v1/rooms/${room}/overwrites/copy`);
