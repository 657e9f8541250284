/** Uploaded files, and the rules and quotas that limit them. `upload.ts` uploads one. */

import type { Api } from "../api.ts";
import type { CommunityId, FileLink, FileRules, FileUsage, Page, StoredFile } from "../types.ts";

export type FileVariant = "original" | "download" | "small" | "medium" | "large" | "still" | "preview";

/** A signed address that needs neither token nor cookie, for at most a minute. */
export const linkToFile = (api: Api, id: string, variant: FileVariant = "original"): Promise<FileLink> =>
    api.call("GET", `/v1/files/${id}/link?variant=${variant}`);

export const describeFile = (api: Api, id: string, description: string): Promise<StoredFile> =>
    api.call("PATCH", `/v1/files/${id}`, { description });

/** Cancels an upload, or takes one's own file out of all its messages. */
export const deleteFile = (api: Api, id: string): Promise<null> => api.call("DELETE", `/v1/files/${id}`);

export const listMyFiles = (api: Api, cursor = ""): Promise<Page<StoredFile>> =>
    api.page("/v1/users/@me/files", cursor);

/** The storage used by `community`, or by the user if it is omitted. */
export const readFileUsage = (api: Api, community?: CommunityId): Promise<FileUsage> =>
    api.call("GET", `/v1/${community ? `communities/${community}` : "users/@me"}/file-usage`);

export const readFileRules = (api: Api, id: CommunityId): Promise<FileRules> =>
    api.call("GET", `/v1/communities/${id}/file-rules`);

export const setFileRules = (api: Api, id: CommunityId, rules: FileRules): Promise<FileRules> =>
    api.call("PUT", `/v1/communities/${id}/file-rules`, rules);
