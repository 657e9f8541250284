/** The browser's upload transport: it reports progress, and resumes as soon as it is back online. */

import { asRefusal, type Put, type StoredFile, type UploadOptions, upload } from "@hubbub/sdk";
import { client } from "@/lib/client.ts";
import { errorMessage } from "@/lib/error-message.ts";
import { text } from "@/lib/text/text.ts";

/** A request that makes no progress for this long has lost its connection. */
const STALL_TIMEOUT_MS = 60_000;

/** `fetch` does not report the progress of a request's body. */
const put: Put = ({ url, method, headers }, body, { signal, onProgress }) =>
    new Promise((resolve, reject) => {
        const request = new XMLHttpRequest();
        const abort = () => request.abort();
        let silence = setTimeout(abort, STALL_TIMEOUT_MS);
        request.open(method, url);
        for (const [name, value] of Object.entries(headers)) request.setRequestHeader(name, value);
        request.upload.onprogress = ({ loaded }) => {
            clearTimeout(silence);
            silence = setTimeout(abort, STALL_TIMEOUT_MS);
            onProgress(loaded);
        };
        request.onloadend = () => {
            clearTimeout(silence);
            signal?.removeEventListener("abort", abort);
            if (request.status) resolve(request.status);
            else reject(new Error("no answer"));
        };
        signal?.addEventListener("abort", abort);
        request.send(body);
    });

function pause(ms: number): Promise<void> {
    return new Promise((resolve) => {
        const end = () => {
            clearTimeout(timer);
            removeEventListener("online", end);
            resolve();
        };
        const timer = setTimeout(end, ms);
        addEventListener("online", end);
    });
}

export async function uploadFile(file: File, options: Omit<UploadOptions, "name"> = {}): Promise<StoredFile> {
    // A dropped folder, and a file that was moved after it was chosen, would look like a lost connection.
    await file
        .slice(0, 1)
        .arrayBuffer()
        .catch(() => Promise.reject(new DOMException("", "NotReadableError")));
    return upload(client.api, file, { name: file.name, put, pause, ...options });
}

/** Why an upload failed, as a sentence. */
export const uploadErrorMessage = (error: unknown): string =>
    error instanceof DOMException && error.name === "NotReadableError"
        ? text("files.unreadable")
        : errorMessage(asRefusal(error));
