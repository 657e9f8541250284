/**
 * Resumable upload of one file, in parts if it is large.
 *
 * Failure: a lost connection is retried with backoff. When retries run out, or on any refusal, `upload` rejects;
 * calling it again with the `id` from `onSlot` resumes the upload.
 */

import type { Api } from "../api.ts";
import { asRefusal, Refusal } from "../refusal.ts";
import type { Attachment, RoomId, StoredFile, UploadPart, UploadSlot, Voice } from "../types.ts";

/** The delays between consecutive attempts: about two minutes in all. */
const PAUSES_MS = [500, 1_000, 2_000, 4_000, 8_000, 15_000, 30_000, 60_000];
/** How often a storage may answer with an error before the upload gives up. */
const REFUSED_MAX = 4;
/** The node holds `complete` for up to 20 s, so this is 20 minutes. */
const COMPLETES_MAX = 60;

/** Sends bytes to a signed address, and resolves with the HTTP status. It rejects if there is no answer. */
export type Put = (
    request: UploadPart["upload"],
    body: Blob,
    options: { signal?: AbortSignal | undefined; onProgress: (bytes: number) => void },
) => Promise<number>;

export interface UploadOptions {
    name: string;
    /** The destination room, so that permissions and quota are checked before the upload. */
    room?: RoomId;
    /** Makes it a voice message. */
    voice?: Voice | undefined;
    /** The id of an upload to resume. */
    id?: string | undefined;
    signal?: AbortSignal;
    onSlot?: (id: string) => void;
    /** The bytes sent so far, and whether the upload waits for a connection. */
    onProgress?: (bytes: number, isWaiting: boolean) => void;
    /** By default `fetch`, which reports progress only part by part. */
    put?: Put;
    /** Waits between attempts; it may end early when the connection is back. */
    pause?: (ms: number) => Promise<void>;
}

const putByFetch: Put = async ({ url, method, headers }, body, { signal = null }) =>
    (await fetch(url, { method, headers, body, signal })).status;

/** Resolves once the file can be sent in a message. It may still be waiting for the virus scanner. */
export async function upload(api: Api, content: Blob, options: UploadOptions): Promise<StoredFile> {
    const { signal, pause = (ms) => new Promise((resolve) => setTimeout(resolve, ms)) } = options;
    const job = new Job(api, content, options);
    for (let failures = 0, best = 0; ; ) {
        try {
            return await job.attempt();
        } catch (error) {
            signal?.throwIfAborted();
            const refusal = asRefusal(error);
            if (job.stored > best) [failures, best] = [0, job.stored];
            const ms = PAUSES_MS[failures++];
            const isFinal = !refusal.retryable || refusal.code === "file_storage_failed";
            if (isFinal || ms === undefined) throw refusal;
            options.onProgress?.(job.stored, true);
            await pause(ms);
        }
    }
}

class Job {
    /** The number of bytes stored so far. */
    stored = 0;
    private id: string | undefined;
    private refused = 0;

    constructor(
        private readonly api: Api,
        private readonly content: Blob,
        private readonly options: UploadOptions,
    ) {
        this.id = options.id;
    }

    async attempt(): Promise<StoredFile> {
        const { size } = this.content;
        const slot = await this.slot();
        const parts = slot ? (slot.parts ?? [{ offset: 0, size, upload: slot.upload }]) : [];
        this.stored = size - parts.reduce((sum, part) => sum + part.size, 0);
        for (const part of parts) await this.send(part);
        this.options.onProgress?.(size, false);
        for (let request = 1; ; request++) {
            const file = await this.call<StoredFile>("POST", `/v1/files/${this.id}/complete`);
            if (file.state !== "checking" || file.reason || request >= COMPLETES_MAX) return file;
        }
    }

    private call<T>(method: string, path: string, body?: unknown): Promise<T> {
        const { signal } = this.options;
        return this.api.call<T>(method, path, body, signal ? { signal } : {});
    }

    /** Null if all bytes are already uploaded. */
    private async slot(): Promise<UploadSlot | null> {
        if (this.id) {
            return this.call<UploadSlot>("GET", `/v1/files/${this.id}/upload`).catch((error) => {
                if (asRefusal(error).code === "conflict") return null;
                throw error;
            });
        }
        const { name, room, voice } = this.options;
        const { type, size } = this.content;
        const slot = await this.call<UploadSlot>("POST", "/v1/files", { name, type, size, room, voice });
        this.id = slot.id;
        this.options.onSlot?.(slot.id);
        return slot;
    }

    private async send({ offset, size, upload }: UploadPart): Promise<void> {
        const { put = putByFetch, signal, onProgress } = this.options;
        const url = upload.url.startsWith("/") ? this.api.url + upload.url : upload.url;
        const report = (bytes: number) => onProgress?.(this.stored + bytes, false);
        report(0);
        const body = this.content.slice(offset, offset + size);
        const status = await put({ ...upload, url }, body, { signal, onProgress: report }).catch(() => 0);
        if (status >= 200 && status < 300) {
            [this.stored, this.refused] = [this.stored + size, 0];
            return;
        }
        // Throws when offline, or with the node's message if it knows why the storage fails. A bucket without CORS
        // rules also gives no status, although the node is reachable.
        await this.slot();
        const message =
            status === 413
                ? "a proxy refuses uploads of this size: ask the operator to raise its limit"
                : "the file storage does not take the upload: try again, or ask the operator whether it has room and allows this page";
        throw new Refusal({ code: "upload_failed", message, retryable: ++this.refused < REFUSED_MAX }, status);
    }
}

/** A file as a message shows it. */
export function attachmentOf({ id, name, type, size, width, height, description, state }: StoredFile): Attachment {
    return {
        id,
        name,
        type,
        size,
        state,
        ...(width && height && { width, height }),
        ...(description && { description }),
    };
}
