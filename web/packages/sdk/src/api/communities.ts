/** Communities, their members and invites. */

import type { Api, CallOptions } from "../api.ts";
import type { OpenCommunity } from "../gen/server.ts";
import type {
    Community,
    CommunityId,
    CreateCommunity,
    CreateInvite,
    Invite,
    Joined,
    Member,
    Page,
    RetentionPreview,
    RoomEvent,
    RoomId,
    Seq,
    Timestamp,
    UpdateCommunity,
    UserId,
} from "../types.ts";
import { query } from "./query.ts";

export type { OpenCommunity };

export const createCommunity = (api: Api, body: CreateCommunity): Promise<Community> =>
    api.call("POST", "/v1/communities", body);

export const readCommunity = (api: Api, id: CommunityId): Promise<Community> =>
    api.call("GET", `/v1/communities/${id}`);

export const updateCommunity = (api: Api, id: CommunityId, changes: UpdateCommunity): Promise<Community> =>
    api.call("PATCH", `/v1/communities/${id}`, changes);

/** Previews what `retention_days` would remove from rooms without their own retention. */
export const previewCommunityRetention = (api: Api, id: CommunityId, days: number): Promise<RetentionPreview> =>
    api.call("GET", `/v1/communities/${id}/retention${query({ days })}`);

export const deleteCommunity = (api: Api, id: CommunityId): Promise<null> =>
    api.call("DELETE", `/v1/communities/${id}`);

/** Transfers ownership to another member. */
export const handOverCommunity = (api: Api, id: CommunityId, user: UserId): Promise<Community> =>
    api.call("PUT", `/v1/communities/${id}/owner`, { user });

/** A page of public communities. `q` searches names and descriptions. */
export const listOpenCommunities = (
    api: Api,
    request: { q?: string; limit?: number; cursor?: string | null } = {},
    options?: CallOptions,
): Promise<Page<OpenCommunity>> => api.call("GET", `/v1/directory${query(request)}`, undefined, options);

/** Looks up a public community by its id, or by that of one of its rooms or threads. */
export const previewCommunity = (api: Api, id: CommunityId | RoomId): Promise<Community> =>
    api.call("GET", `/v1/directory/${encodeURIComponent(id)}`);

/** Joins a public community. */
export const joinCommunity = (api: Api, id: CommunityId): Promise<Joined> =>
    api.call("PUT", `/v1/communities/${id}/members/@me`);

/** The owner must name a successor, unless there are no other members. */
export const leaveCommunity = (api: Api, id: CommunityId, successor?: UserId): Promise<null> =>
    api.call("DELETE", `/v1/communities/${id}/members/@me${query({ successor })}`);

// ── Members ──────────────────────────────────────────────────────────────────────────────────────

export interface MemberQuery {
    /** The start of a name or nickname. */
    q?: string | undefined;
    sort?: "newest" | "oldest" | "name" | undefined;
    role?: string | undefined;
    joined_after?: Timestamp | undefined;
    timed_out?: true | undefined;
    imported?: boolean | undefined;
}

/** A page of the members who match all given filters. */
export const listMembers = (
    api: Api,
    id: CommunityId,
    { cursor, ...filters }: MemberQuery & { cursor?: string | null } = {},
    options?: CallOptions,
): Promise<Page<Member>> => api.page(`/v1/communities/${id}/members${query(filters)}`, cursor ?? "", options);

export const readMember = (api: Api, id: CommunityId, user: UserId): Promise<Member> =>
    api.call("GET", `/v1/communities/${id}/members/${user}`);

export const removeMember = (api: Api, id: CommunityId, user: UserId, reason?: string): Promise<null> =>
    api.call("DELETE", `/v1/communities/${id}/members/${user}${query({ reason })}`);

/** The community's events after `after`. Requires `viewAudit`. */
export const readCommunityLog = (api: Api, id: CommunityId, after: Seq = 0, limit = 100): Promise<Page<RoomEvent>> =>
    api.call("GET", `/v1/communities/${id}/events${query({ after, limit })}`);

// ── Invites ──────────────────────────────────────────────────────────────────────────────────────

/** The user's own invites, or all of them with permission to manage invites. */
export const listInvites = (api: Api, id: CommunityId): Promise<Invite[]> => api.list(`/v1/communities/${id}/invites`);

export const createInvite = (api: Api, id: CommunityId, body: CreateInvite = {}): Promise<Invite> =>
    api.call("POST", `/v1/communities/${id}/invites`, body);

export const revokeInvite = (api: Api, id: CommunityId, code: string): Promise<null> =>
    api.call("DELETE", `/v1/communities/${id}/invites/${encodeURIComponent(code)}`);

export const acceptInvite = (api: Api, code: string): Promise<Joined> =>
    api.call("POST", `/v1/invites/${encodeURIComponent(code)}`);
