/** An operator's import of another platform's export: upload in pieces, preview, import. */

import type { Api } from "../api.ts";
import { asRefusal, Refusal } from "../refusal.ts";
import type { ImportUpload, ReadImport } from "../types.ts";

const PATH = "/v1/admin/import/upload";
const PIECE_BYTES = 8 * 1024 * 1024;
/** Consecutive failures before the upload stops. Choosing the file again resumes it. */
const TRIES_MAX = 6;

/** This node's upload, if it has one. */
export const importUpload = (api: Api): Promise<ImportUpload | null> =>
    api.call<ImportUpload | null>("GET", `${PATH}?optional=true`).catch((error) => {
        // Earlier releases ignore `optional`.
        if (asRefusal(error).code === "not_found") return null;
        throw error;
    });

export const readImport = (api: Api, request: ReadImport): Promise<ImportUpload> =>
    api.call("POST", `${PATH}/read`, request);

export const discardImport = (api: Api): Promise<null> => api.call("DELETE", PATH);

async function sendPiece(api: Api, file: Blob, offset: number): Promise<ImportUpload> {
    const response = await fetch(`${api.url}${PATH}/content?offset=${offset}`, {
        method: "PUT",
        headers: { authorization: `Bearer ${await api.token()}` },
        body: file.slice(offset, offset + PIECE_BYTES),
        signal: AbortSignal.timeout(600_000),
    }).catch(() => {
        throw new Refusal({ code: "offline", message: "The server cannot be reached.", retryable: true });
    });
    const answer = await response.json().catch(() => undefined);
    if (!response.ok || !answer) throw Refusal.of(answer, response);
    return answer;
}

/** Uploads a file from the node's current offset, and resumes after a lost connection. */
export async function uploadImport(
    api: Api,
    file: File,
    onProgress: (upload: ImportUpload) => void,
): Promise<ImportUpload> {
    const begin = () =>
        api.call<ImportUpload>("PUT", PATH, { name: file.name, size: file.size, version: `${file.lastModified}` });
    let [upload, failures] = [await begin(), 0];
    while (upload.received < file.size) {
        onProgress(upload);
        try {
            if (failures) upload = await begin();
            upload = await sendPiece(api, file, upload.received);
            failures = 0;
        } catch (error) {
            if (++failures >= TRIES_MAX) throw error;
            await new Promise((resolve) => setTimeout(resolve, 500 * 2 ** failures));
        }
    }
    return upload;
}
