/** Keeps `blockedPeople` in step with the server. */

import { listBlocks, setBlock, type UserId } from "@hubbub/sdk";
import { blockedPeople } from "@/lib/blocked.ts";
import { client } from "@/lib/client.ts";
import { changes, onChange } from "@/lib/on-change.ts";

let reads = 0;

function show(ids: readonly UserId[]): void {
    if (ids.join() !== blockedPeople.get().join()) blockedPeople.set(ids);
}

export async function readBlocks(): Promise<void> {
    const read = ++reads;
    const users = await listBlocks(client.api);
    if (read !== reads) return;
    client.people.learn(users);
    show(users.map(({ id }) => id));
}

export async function block(user: UserId, on: boolean): Promise<void> {
    await setBlock(client.api, user, on);
    await readBlocks();
}

/** Reads the list after each connection and each change. Returns a function that stops and forgets it. */
export function followBlocks(): () => void {
    const stop = onChange(changes("blocks"), () => {
        const blocks = client.state.preferences.get()?.blocks;
        if (blocks) return show(blocks);
        readBlocks().catch(() => {
            // Retried after the next connection.
        });
    });
    return () => {
        stop();
        reads++;
        blockedPeople.set([]);
    };
}
