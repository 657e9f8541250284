/**
 * Attachments of unsent messages. Uploads start when files are chosen, and continue across rooms.
 *
 * A message sent before its uploads finish waits here. This state does not survive a reload, so the message's text then
 * returns to the room's draft.
 */

import {
    type Attachment,
    attachmentOf,
    deleteFile,
    describeFile,
    type RoomId,
    type StoredFile,
    type Voice,
} from "@hubbub/sdk";
import { client } from "@/lib/client.ts";
import { asSentence } from "@/lib/error-message.ts";
import { createStore } from "@/lib/store.ts";
import { text } from "@/lib/text/text.ts";
import { toast } from "@/ui/toasts.tsx";
import { uploadErrorMessage, uploadFile } from "./transport.ts";

const FILES_MAX = 10;
const CONCURRENCY = 3;

export interface Upload {
    readonly key: number;
    readonly room: RoomId;
    readonly file: File;
    readonly voice?: Voice;
    /** A local URL of the file, if it is a picture. */
    readonly preview: string | undefined;
    readonly state: "queued" | "sending" | "offline" | "done" | "failed";
    readonly sent: number;
    readonly description: string;
    readonly cancel: AbortController;
    readonly id?: string | undefined;
    readonly stored?: StoredFile;
    readonly problem?: string;
    /** The message that waits for it; none while that is still being written. */
    readonly message?: WaitingMessage | undefined;
}

export interface WaitingMessage {
    readonly room: RoomId;
    readonly text: string;
    readonly send: (files: readonly Attachment[]) => void;
}

export const uploads = createStore<readonly Upload[]>([]);
let lastKey = 0;

const find = (key: number) => uploads.get().find((upload) => upload.key === key);
const isRunning = ({ state }: Upload) => state === "sending" || state === "offline";

/** The files of the message that is being written to a room. */
export const draftFiles = (room: RoomId, all = uploads.get()) =>
    all.filter((upload) => upload.room === room && !upload.message);

function change(key: number, changes: Partial<Upload>): void {
    uploads.set(uploads.get().map((upload) => (upload.key === key ? { ...upload, ...changes } : upload)));
}

export function addFiles(room: RoomId, files: Iterable<File>): void {
    for (const file of files) {
        if (draftFiles(room).length >= FILES_MAX) {
            toast(text("files.tooMany", { count: FILES_MAX }));
            break;
        }
        const preview = /^image\/(png|jpeg|gif|webp)$/.test(file.type) ? URL.createObjectURL(file) : undefined;
        enqueue({ room, file, preview });
    }
    advance();
}

function enqueue(upload: Pick<Upload, "room" | "file" | "preview" | "voice" | "message">): void {
    const fresh = { state: "queued", sent: 0, description: "", cancel: new AbortController() } as const;
    uploads.set([...uploads.get(), { key: ++lastKey, ...upload, ...fresh }]);
}

/** Sends a recording as a message of its own, once it is uploaded. The room's draft and its files stay. */
export function sendVoice(room: RoomId, recording: { file: File; voice: Voice }, send: WaitingMessage["send"]): void {
    enqueue({ room, ...recording, preview: undefined, message: { room, text: "", send } });
    advance();
}

export function retry(key: number): void {
    change(key, { state: "queued" });
    advance();
}

export function describe(key: number, description: string): void {
    change(key, { description });
}

export function remove(key: number): void {
    const upload = find(key);
    if (!upload) return;
    upload.cancel.abort();
    // Otherwise the server removes it within a day.
    if (upload.id) deleteFile(client.api, upload.id).catch(() => {});
    forget([upload]);
    const { message } = upload;
    if (message && !uploads.get().some((other) => other.message === message)) returnToDraft(message);
    advance();
}

/** Sends a message with the room's draft files, as soon as all of them are uploaded. */
export function sendWithFiles(message: WaitingMessage): void {
    for (const { key } of draftFiles(message.room)) change(key, { message });
    advance();
}

/** Whether a room's draft files are on their way, and none has failed or lost its connection. */
function isUploading(room: RoomId): boolean {
    const open = draftFiles(room).filter(({ state }) => state !== "done");
    return open.length > 0 && open.every(({ state }) => state === "queued" || state === "sending");
}

/** Waits for the draft files of a room, for a form that sends by itself; null if one cannot be uploaded now. */
export async function finishedFiles(room: RoomId): Promise<Attachment[] | null> {
    if (isUploading(room)) {
        await new Promise<void>((resolve) => {
            const stop = uploads.subscribe(() => {
                if (isUploading(room)) return;
                stop();
                resolve();
            });
        });
    }
    const files = draftFiles(room);
    return files.every(({ state }) => state === "done") ? Promise.all(files.map(described)) : null;
}

export function forget(files: readonly Upload[]): void {
    uploads.set(uploads.get().filter(({ key }) => !files.some((gone) => gone.key === key)));
    for (const { preview } of files) if (preview) URL.revokeObjectURL(preview);
}

function returnToDraft({ room, text: written }: WaitingMessage): void {
    client.drafts.set(room, [written, client.drafts.of(room).get()].filter(Boolean).join("\n"));
}

async function described({ stored, description, voice }: Upload): Promise<Attachment> {
    if (!stored) throw new Error("the file is not uploaded");
    const file = description.trim() ? await describeFile(client.api, stored.id, description.trim()) : stored;
    return { ...attachmentOf(file), ...(voice && { voice }) };
}

const beingSent = new Set<WaitingMessage>();

/** Starts uploads while slots are free, and sends the messages whose uploads have finished. */
function advance(): void {
    const free = CONCURRENCY - uploads.get().filter(isRunning).length;
    for (const upload of uploads
        .get()
        .filter(({ state }) => state === "queued")
        .slice(0, free))
        void run(upload);
    for (const message of new Set(uploads.get().map((upload) => upload.message))) {
        const files = uploads.get().filter((upload) => upload.message === message);
        if (message && !beingSent.has(message) && files.every(({ state }) => state === "done"))
            void send(message, files);
    }
}

async function send(message: WaitingMessage, files: readonly Upload[]): Promise<void> {
    beingSent.add(message);
    try {
        const attachments = await Promise.all(files.map(described));
        const left = attachments.filter((_, at) => find(files[at]?.key ?? 0));
        if (left.length) message.send(left);
        forget(files);
    } catch (error) {
        for (const { key } of files) change(key, { state: "failed", problem: uploadErrorMessage(error) });
    }
    beingSent.delete(message);
}

async function run({ key, room, file, voice, id, cancel }: Upload): Promise<void> {
    change(key, { state: "sending" });
    try {
        const stored = await uploadFile(file, {
            room,
            voice,
            id,
            signal: cancel.signal,
            onSlot: (given) => change(key, { id: given }),
            onProgress: (sent, isWaiting) => change(key, { sent, state: isWaiting ? "offline" : "sending" }),
        });
        change(key, { state: "done", stored });
    } catch (error) {
        // A file that the server has rejected or forgotten can only begin again.
        const isGone = ["file_rejected", "not_found"].includes((error as { code?: string }).code ?? "");
        change(key, { state: "failed", problem: uploadErrorMessage(error), ...(isGone && { id: undefined }) });
    }
    advance();
}

client.on("push", (push) => {
    const upload = push.ev === "file" ? uploads.get().find(({ id }) => id === push.file.id) : undefined;
    if (push.ev !== "file" || !upload) return;
    const { state, reason } = push.file;
    const failure = { state: "failed", problem: asSentence(reason ?? ""), id: undefined } as const;
    change(upload.key, state === "rejected" && upload.state === "done" ? failure : { stored: push.file });
});

addEventListener("beforeunload", (event) => {
    if (uploads.get().length) event.preventDefault();
});

addEventListener("pagehide", () => {
    for (const message of new Set(uploads.get().map((upload) => upload.message))) if (message) returnToDraft(message);
    for (const { key } of uploads.get()) change(key, { message: undefined });
});
