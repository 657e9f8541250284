/** The user's own status. The server's value wins; if the server has forgotten it, it is sent again. */

import type { Presence, Status } from "@hubbub/sdk";
import { client, useValue } from "@/lib/client.ts";
import { load, save } from "@/lib/storage.ts";
import { createStore } from "@/lib/store.ts";

export interface MyStatus {
    status: Exclude<Status, "offline">;
    text: string;
    emoji: string;
}

const PLAIN: MyStatus = { status: "online", text: "", emoji: "" };

const mine = createStore<MyStatus>(load("my-status", PLAIN));
let isCompared = false;

function keep(status: MyStatus): void {
    mine.set(status);
    save("my-status", status);
}

export const useMyStatus = (): MyStatus => useValue(mine);
export const myStatus = (): MyStatus => mine.get();

/** Shows the change at once. It is stored when the server confirms it, and rolled back on failure. */
export async function setMyStatus(change: Partial<MyStatus>): Promise<void> {
    const before = mine.get();
    const next = { ...before, ...change };
    mine.set(next);
    try {
        await client.setPresence(next.status, next.text, next.emoji);
        save("my-status", next);
    } catch (error) {
        mine.set(before);
        throw error;
    }
}

/** Applies the server's status, at start-up and when another device changes it. */
export function receiveMyStatus({ status, text = "", emoji = "" }: Presence): void {
    const isPlain = status === "online" && !text && !emoji;
    const known = mine.get();
    const wasForgotten = !isCompared && isPlain && (known.status !== "online" || known.text || known.emoji);
    const isKnown = known.status === status && known.text === text && known.emoji === emoji;
    isCompared = true;
    if (wasForgotten) void setMyStatus({}).catch(() => {});
    else if (status !== "offline" && !isKnown) keep({ status, text, emoji });
}

/** The server remembers for all devices that the person is invisible, and says so with the account. */
export function receiveInvisible(): void {
    keep({ ...mine.get(), status: "invisible" });
}
