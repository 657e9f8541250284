/** Sends typed messages in the order they were written, with names turned into mentions and text commands applied. */

import type { Attachment, RoomId, Seq } from "@hubbub/sdk";
import { client } from "@/lib/client.ts";

/** After this time a message is sent even if the code that resolves its names has not loaded. */
const WAIT_MS_MAX = 15_000;

interface Waiting {
    readonly room: RoomId;
    readonly replyTo: Seq | null;
    readonly alsoToRoom: boolean | undefined;
    readonly files: readonly Attachment[] | undefined;
    /** The text to send, with the names that are known so far resolved. */
    source: () => string;
    isReady: boolean;
}

/** Messages whose names are being resolved, and later messages to the same rooms. */
const waiting: Waiting[] = [];

export const isWaitingToSend = (room: RoomId): boolean => waiting.some((message) => message.room === room);

export function sendText(
    room: RoomId,
    text: string,
    replyTo: Seq | null = null,
    alsoToRoom?: boolean,
    files?: readonly Attachment[],
): void {
    if (!text.trim() && !files) return;
    const message = { room, replyTo, alsoToRoom, files, source: () => text, isReady: !/[@#]|^\//.test(text) };
    waiting.push(message);
    sendReady();
    if (message.isReady) return;
    const release = () => {
        message.isReady = true;
        sendReady();
    };
    setTimeout(release, WAIT_MS_MAX);
    import("./look-up.ts")
        .then((names) => {
            message.source = () => names.toMessage(text, room);
            return names.lookUpNames(text, room);
        })
        .then(release, release);
}

function sendReady(): void {
    for (const message of waiting.splice(0)) {
        const { room, source, replyTo, isReady } = message;
        if (!isReady || isWaitingToSend(room)) waiting.push(message);
        else
            client.send(room, source().replace(/^(?:[ \t]*\n)+|\s+$/g, ""), replyTo, message.alsoToRoom, message.files);
    }
}

// The outbox survives a reload; this list does not.
addEventListener("pagehide", () => {
    for (const message of waiting) message.isReady = true;
    sendReady();
});

/** Sends the parts of a temporary field that were ended with Enter, and returns the unfinished rest. */
export function sendFinished(room: RoomId, parts: readonly string[]): string {
    for (const text of parts.slice(0, -1)) sendText(room, text);
    return parts.at(-1) ?? "";
}

/** For a field that never opened: the unfinished rest joins the room's draft. */
export function sendOrKeep(room: RoomId, parts: readonly string[]): void {
    const rest = sendFinished(room, parts);
    if (rest) client.drafts.set(room, client.drafts.of(room).get() + rest);
}
