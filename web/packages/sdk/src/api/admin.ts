/** Operator endpoints: nodes, room placement, rates, health and backups. */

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

/** The status of each node. `silent` lists those that did not respond. */
export const readNodes = (api: Api): Promise<Nodes> => api.call("GET", "/v1/admin/nodes");

/** Every shard with its owner. */
export const listShards = (api: Api): Promise<Shard[]> => api.list("/v1/admin/shards");

export const readSettings = (api: Api): Promise<ServerSettings> => api.call("GET", "/v1/admin/settings");

/** Runs the health checks. Takes a few seconds if the store is unreachable. */
export const readDoctor = (api: Api): Promise<DoctorReport> => api.call("GET", "/v1/admin/doctor");

/** The rooms with the highest current load. */
export const readHotRooms = (api: Api, by: HotBy = "cpu", limit = 20): Promise<HotRooms> =>
    api.call("GET", `/v1/admin/rooms/hot${query({ by, limit })}`);

/** Rooms of that name, in every community. */
export const findRooms = async (api: Api, name: string): Promise<NamedRoom[]> =>
    (await api.call<Page<NamedRoom>>("GET", `/v1/admin/rooms${query({ name })}`)).items;

/** The node that owns a room. */
export const readPlace = (api: Api, room: RoomId): Promise<Place> => api.call("GET", `/v1/admin/rooms/${room}/where`);

export const readRoomActors = (api: Api, room: RoomId): Promise<RoomActors> =>
    api.call("GET", `/v1/admin/rooms/${room}/actors`);

export const readSupervisors = (api: Api): Promise<Supervisors> => api.call("GET", "/v1/admin/supervisors");

export const readBackups = (api: Api): Promise<BackupStanding> => api.call("GET", "/v1/admin/backups");

/** The backup files on the responding node, newest first. */
export const listBackups = (api: Api): Promise<BackupFiles> => api.call("GET", "/v1/admin/backups/files");

/** Starts a backup on the responding node. `readBackups` reports progress. */
export const startBackup = (api: Api): Promise<BackupStanding> => api.call("POST", "/v1/admin/backups/run");

/** The communities, rooms and people that take the most space. The node reads all logs for it. */
export const readStorage = (api: Api, limit = 20): Promise<StorageReport> =>
    api.call("GET", `/v1/admin/storage${query({ limit })}`, undefined, { signal: AbortSignal.timeout(600_000) });

/** Pending and failing jobs, by kind. */
export const readJobKinds = async (api: Api): Promise<JobKind[]> =>
    (await api.call<{ kinds: JobKind[] }>("GET", "/v1/admin/job-kinds")).kinds;

/** The oldest stored jobs of a kind. */
export const listJobs = (api: Api, kind: string, limit = 10): Promise<Page<Job>> =>
    api.call("GET", `/v1/admin/jobs${query({ kind, limit })}`);

/** Makes a job due now, even an abandoned one. */
export const retryJob = (api: Api, id: string): Promise<Job> => api.call("POST", `/v1/admin/jobs/${id}/retry`);

export const cancelJob = (api: Api, id: string): Promise<Job> => api.call("POST", `/v1/admin/jobs/${id}/cancel`);

export const readLogLevel = (api: Api): Promise<LogLevel> => api.call("GET", "/v1/admin/log-level");

/** Without `filter`, restores the configured level. */
export const setLogLevel = (api: Api, filter?: string): Promise<LogLevel> =>
    api.call("PUT", "/v1/admin/log-level", { filter });
