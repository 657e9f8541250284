/** Puts the followed threads that are unread into the room list. While connected, the SDK adds them as replies come. */

import { listFollowedThreads } from "@hubbub/sdk";
import { client } from "@/lib/client.ts";
import { defer } from "@/lib/deferred.ts";
import { onChange } from "@/lib/on-change.ts";

/** The most that are added after a connection; the inbox lists the rest. */
const SHOWN_MAX = 20;

async function addUnread(): Promise<void> {
    const { items = [] } = (await listFollowedThreads(client.api).catch(() => null)) ?? {};
    const shown = items.filter(({ unread }) => unread).slice(0, SHOWN_MAX);
    // These may have been read on another device.
    const listed = items.filter(({ room, unread }) => !unread && client.state.rooms.get().has(room.id));
    for (const { room, read, unread } of [...listed, ...shown]) {
        await client.directory.find(room.id, [room.head, unread ? read : room.head]);
    }
}

/** Returns a function that stops following. */
export const followThreads = (): (() => void) => onChange(() => false, addUnread, defer);
