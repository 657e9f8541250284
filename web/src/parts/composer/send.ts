/** Sends what stood in a field: with its names turned into mentions, and in the order in which it was written. */

import type { RoomId, Seq } from "@hubbub/sdk";
import { client } from "@/lib/client.ts";
import { knownNames } from "./known-names.ts";
import { lookUpNames } from "./look-up.ts";
import { toSource } from "./names.ts";

interface Waiting {
    readonly room: RoomId;
    readonly text: string;
    readonly replyTo: Seq | null;
    isReady: boolean;
}

/** Messages whose names are being looked up, and those behind them. None stays longer than a look-up may take. */
let waiting: Waiting[] = [];

export const isWaitingToSend = (room: RoomId): boolean => waiting.some((message) => message.room === room);

export function sendText(room: RoomId, text: string, replyTo: Seq | null = null): void {
    if (!text.trim()) return;
    const lookUp = lookUpNames(text, room);
    const message = { room, text, replyTo, isReady: !lookUp };
    waiting.push(message);
    sendReady();
    void lookUp?.then(() => {
        message.isReady = true;
        sendReady();
    });
}

function sendReady(): void {
    const all = waiting;
    waiting = [];
    for (const message of all) {
        const { room, text, replyTo, isReady } = message;
        if (!isReady || isWaitingToSend(room)) waiting.push(message);
        else client.send(room, toSource(text, knownNames(room)).replace(/^(?:[ \t]*\n)+|\s+$/g, ""), replyTo);
    }
}

// The outbox survives a reload; this list does not.
addEventListener("pagehide", () => {
    for (const message of waiting) message.isReady = true;
    sendReady();
});

/** Sends the parts of a stand-in that were ended with Enter, and returns the unfinished rest. */
export function sendFinished(room: RoomId, parts: readonly string[]): string {
    for (const text of parts.slice(0, -1)) sendText(room, text);
    return parts.at(-1) ?? "";
}

/** For a field that never opened: the unfinished rest joins the room's draft. */
export function sendOrKeep(room: RoomId, parts: readonly string[]): void {
    const rest = sendFinished(room, parts);
    if (rest) client.drafts.set(room, client.drafts.of(room).get() + rest);
}
