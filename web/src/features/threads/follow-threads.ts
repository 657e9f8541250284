/** Puts the followed threads that are unread into the room list. */

import { listFollowedThreads, type RoomId } from "@hubbub/sdk";
import { client } from "@/lib/client.ts";
import { onChange } from "@/lib/on-change.ts";

/** The most that are added after a connection; the inbox lists the rest. */
const SHOWN_MAX = 20;

const add = (thread: RoomId) => client.findRoom(thread).catch(() => undefined);

async function addUnread(): Promise<void> {
    const page = await listFollowedThreads(client.api).catch(() => null);
    for (const { room } of page?.items.filter(({ unread }) => unread).slice(0, SHOWN_MAX) ?? []) await add(room.id);
}

/** Returns a function that stops following. */
export function followThreads(): () => void {
    const stops = [
        onChange(
            () => false,
            () => void addUnread(),
        ),
        client.on("push", (push) => void (push.ev === "thread" && add(push.room))),
    ];
    return () => stops.forEach((stop) => void stop());
}
