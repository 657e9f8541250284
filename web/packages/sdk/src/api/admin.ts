/** What an operator sees and does: nodes, rooms and their owners, rates, health, backups. */

import type { Api } from "../api.ts";
import type {
    BackupFiles,
    BackupStanding,
    DoctorReport,
    HotBy,
    HotRooms,
    Job,
    JobKind,
    LogLevel,
    NamedRoom,
    Nodes,
    Page,
    Place,
    RoomActors,
    RoomId,
    ServerSettings,
    Shard,
    StorageReport,
    Supervisors,
} from "../types.ts";
import { query } from "./query.ts";

/** How the nodes are; `silent` names those that did not answer. */
export const readNodes = (api: Api): Promise<Nodes> => api.call("GET", "/v1/admin/nodes");

/** Every shard with its owner. */
export const listShards = (api: Api): Promise<Shard[]> => api.list("/v1/admin/shards");

export const readSettings = (api: Api): Promise<ServerSettings> => api.call("GET", "/v1/admin/settings");

/** What is well and what is not. Takes some seconds when the store does not answer. */
export const readDoctor = (api: Api): Promise<DoctorReport> => api.call("GET", "/v1/admin/doctor");

/** The rooms that cost most just now. */
export const readHotRooms = (api: Api, by: HotBy = "cpu", limit = 20): Promise<HotRooms> =>
    api.call("GET", `/v1/admin/rooms/hot${query({ by, limit })}`);

/** Rooms of that name, in every community. */
export const findRooms = async (api: Api, name: string): Promise<NamedRoom[]> =>
    (await api.call<Page<NamedRoom>>("GET", `/v1/admin/rooms${query({ name })}`)).items;

/** The node that orders a room. */
export const readPlace = (api: Api, room: RoomId): Promise<Place> => api.call("GET", `/v1/admin/rooms/${room}/where`);

export const readRoomActors = (api: Api, room: RoomId): Promise<RoomActors> =>
    api.call("GET", `/v1/admin/rooms/${room}/actors`);

export const readSupervisors = (api: Api): Promise<Supervisors> => api.call("GET", "/v1/admin/supervisors");

export const readBackups = (api: Api): Promise<BackupStanding> => api.call("GET", "/v1/admin/backups");

/** What is in the folder of backups of the node that answers, the newest first. */
export const listBackups = (api: Api): Promise<BackupFiles> => api.call("GET", "/v1/admin/backups/files");

/** Has the node that answers make one; `readBackups` tells how far it is. */
export const startBackup = (api: Api): Promise<BackupStanding> => api.call("POST", "/v1/admin/backups/run");

/** The communities, rooms and people that take the most space. The node reads all logs for it. */
export const readStorage = (api: Api, limit = 20): Promise<StorageReport> =>
    api.call("GET", `/v1/admin/storage${query({ limit })}`, undefined, { signal: AbortSignal.timeout(600_000) });

/** What waits and what fails, for each kind of background work. */
export const readJobKinds = async (api: Api): Promise<JobKind[]> =>
    (await api.call<{ kinds: JobKind[] }>("GET", "/v1/admin/job-kinds")).kinds;

/** The oldest stored jobs of a kind. */
export const listJobs = (api: Api, kind: string, limit = 10): Promise<Page<Job>> =>
    api.call("GET", `/v1/admin/jobs${query({ kind, limit })}`);

/** Makes a job due now, also one that was given up. */
export const retryJob = (api: Api, id: string): Promise<Job> => api.call("POST", `/v1/admin/jobs/${id}/retry`);

export const cancelJob = (api: Api, id: string): Promise<Job> => api.call("POST", `/v1/admin/jobs/${id}/cancel`);

export const readLogLevel = (api: Api): Promise<LogLevel> => api.call("GET", "/v1/admin/log-level");

/** Without `filter` the node goes back to what is configured. */
export const setLogLevel = (api: Api, filter?: string): Promise<LogLevel> =>
    api.call("PUT", "/v1/admin/log-level", { filter });
