/** Keeps `blockedPeople` in step with the server. */

import { listBlocks, setBlock, type UserId } from "@hubbub/sdk";
import { blockedPeople } from "@/lib/blocked.ts";
import { client } from "@/lib/client.ts";
import { defer } from "@/lib/deferred.ts";
import { changes, onChange } from "@/lib/on-change.ts";

let reads = 0;

export async function readBlocks(): Promise<void> {
    const read = ++reads;
    const users = await listBlocks(client.api);
    if (read !== reads) return;
    client.people.learn(users);
    const ids = users.map(({ id }) => id);
    if (ids.join() !== blockedPeople.get().join()) blockedPeople.set(ids);
}

export async function block(user: UserId, on: boolean): Promise<void> {
    await setBlock(client.api, user, on);
    await readBlocks();
}

/** Reads the list after each connection and each change. Returns a function that stops and forgets it. */
export function followBlocks(): () => void {
    let isRead = false;
    const read = () =>
        readBlocks().then(
            () => {
                isRead = true;
            },
            () => {
                // The next connection reads it.
            },
        );
    // The first screen must hide the messages of blocked people.
    const stop = onChange(changes("blocks"), read, () => (isRead ? defer(read) : read()));
    return () => {
        stop();
        reads++;
        blockedPeople.set([]);
    };
}
