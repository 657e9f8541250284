/** Bans, timeouts, raid mode, notes, warnings, reports, automod, the audit log, and blocked people. */

import type { Api } from "../api.ts";
import type {
    AuditEntry,
    AutomodRule,
    AutomodSettings,
    AutomodTrial,
    CreateBan,
    CreateReport,
    CreateTimeout,
    ModerationReport,
    RaidMode,
    ResolveReport,
    Sanction,
    StartRaidMode,
} from "../gen/server.ts";
import type {
    CommunityId,
    MemberActionResults,
    MemberActions,
    MemberRecord,
    Page,
    User,
    UserId,
    Warning,
} from "../types.ts";
import { query } from "./query.ts";

export type { AuditEntry, AutomodRule, AutomodSettings, AutomodTrial, ModerationReport, RaidMode, Sanction };

export type SanctionKind = "bans" | "timeouts";

export const banMember = (api: Api, id: CommunityId, user: UserId, body: CreateBan): Promise<unknown> =>
    api.call("PUT", `/v1/communities/${id}/bans/${user}`, body);

export const timeOutMember = (api: Api, id: CommunityId, user: UserId, body: CreateTimeout): Promise<unknown> =>
    api.call("PUT", `/v1/communities/${id}/timeouts/${user}`, body);

/** The most members that `actOnMembers` takes in one call. */
export const MEMBER_ACTIONS_MAX = 100;

/** Applies one action to several members. A refusal for one of them does not affect the others. */
export const actOnMembers = (api: Api, id: CommunityId, body: MemberActions): Promise<MemberActionResults> =>
    api.call("POST", `/v1/communities/${id}/member-actions`, body);

export const listSanctions = (api: Api, id: CommunityId, kind: SanctionKind, cursor = ""): Promise<Page<Sanction>> =>
    api.page(`/v1/communities/${id}/${kind}`, cursor);

export const liftSanction = (api: Api, id: CommunityId, kind: SanctionKind, user: UserId, reason = ""): Promise<null> =>
    api.call("DELETE", `/v1/communities/${id}/${kind}/${user}${query({ reason })}`);

/** Refused with `not_found` if the person is not in a timeout. */
export const readOwnTimeout = (api: Api, id: CommunityId): Promise<Sanction> =>
    api.call("GET", `/v1/communities/${id}/timeouts/@me`);

export const readRaidMode = (api: Api, id: CommunityId): Promise<RaidMode> =>
    api.call("GET", `/v1/communities/${id}/raid-mode`);

export const startRaidMode = (api: Api, id: CommunityId, body: StartRaidMode): Promise<RaidMode> =>
    api.call("PUT", `/v1/communities/${id}/raid-mode`, body);

export const endRaidMode = (api: Api, id: CommunityId): Promise<null> =>
    api.call("DELETE", `/v1/communities/${id}/raid-mode`);

/** Newest first. */
export const listAuditLog = (
    api: Api,
    id: CommunityId,
    filters: { by?: UserId | undefined; action?: string; target?: string | undefined },
    cursor = "",
): Promise<Page<AuditEntry>> => api.page(`/v1/communities/${id}/audit-log${query(filters)}`, cursor);

// ── Notes and warnings ───────────────────────────────────────────────────────────────────────────

/** The notes, warnings and sanctions of a current or former member, newest first. */
export const listMemberHistory = (api: Api, id: CommunityId, user: UserId, cursor = ""): Promise<Page<MemberRecord>> =>
    api.page(`/v1/communities/${id}/members/${user}/history`, cursor);

/** Only moderators can read a note, and never one about themselves. */
export const addMemberNote = (api: Api, id: CommunityId, user: UserId, text: string): Promise<MemberRecord> =>
    api.call("POST", `/v1/communities/${id}/members/${user}/notes`, { text });

export const warnMember = (api: Api, id: CommunityId, user: UserId, text: string): Promise<MemberRecord> =>
    api.call("POST", `/v1/communities/${id}/members/${user}/warnings`, { text });

/** Deletes a note or a warning. */
export const deleteMemberNote = (api: Api, id: CommunityId, user: UserId, record: string): Promise<null> =>
    api.call("DELETE", `/v1/communities/${id}/members/${user}/notes/${record}`);

/** The person's own warnings that they have not acknowledged. */
export const listWarnings = (api: Api, cursor = ""): Promise<Page<Warning>> =>
    api.page("/v1/users/@me/warnings", cursor);

export const acknowledgeWarning = (api: Api, warning: string): Promise<null> =>
    api.call("POST", `/v1/users/@me/warnings/${warning}/acknowledge`);

// ── Reports ──────────────────────────────────────────────────────────────────────────────────────

export const createReport = (api: Api, id: CommunityId, body: CreateReport): Promise<null> =>
    api.call("POST", `/v1/communities/${id}/reports`, body);

/** Open reports, oldest first. */
export const listReports = (api: Api, id: CommunityId, cursor = ""): Promise<Page<ModerationReport>> =>
    api.page(`/v1/communities/${id}/reports`, cursor);

export const resolveReport = (api: Api, id: CommunityId, report: string, body: ResolveReport): Promise<null> =>
    api.call("POST", `/v1/communities/${id}/reports/${report}/resolve`, body);

// ── Automod ──────────────────────────────────────────────────────────────────────────────────────

export const listAutomodRules = (api: Api, id: CommunityId): Promise<AutomodRule[]> =>
    api.list(`/v1/communities/${id}/automod`);

export const createAutomodRule = (
    api: Api,
    id: CommunityId,
    body: AutomodSettings,
    reason = "",
): Promise<AutomodRule> => api.call("POST", `/v1/communities/${id}/automod${query({ reason })}`, body);

export const replaceAutomodRule = (api: Api, id: CommunityId, rule: AutomodRule, reason = ""): Promise<AutomodRule> =>
    api.call("PUT", `/v1/communities/${id}/automod/${rule.id}${query({ reason })}`, rule.settings);

export const deleteAutomodRule = (api: Api, id: CommunityId, rule: string, reason = ""): Promise<null> =>
    api.call("DELETE", `/v1/communities/${id}/automod/${rule}${query({ reason })}`);

/** Checks the newest messages against a rule, without acting on them. */
export const tryAutomodRule = (api: Api, id: CommunityId, body: AutomodSettings): Promise<AutomodTrial> =>
    api.call("POST", `/v1/communities/${id}/automod/trial`, body);

// ── Blocked people ───────────────────────────────────────────────────────────────────────────────

export const listBlocks = (api: Api): Promise<User[]> => api.list("/v1/users/@me/blocks");

export const setBlock = (api: Api, user: UserId, on: boolean): Promise<null> =>
    api.call(on ? "PUT" : "DELETE", `/v1/users/@me/blocks/${user}`);
