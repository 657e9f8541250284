/** Keeps `blockedPeople` in step with the server. */

import { listBlocks, setBlock, type UserId } from "@hubbub/sdk";
import { blockedPeople } from "@/lib/blocked.ts";
import { client } from "@/lib/client.ts";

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
    const { connection } = client.state;
    // After a failure, the next connection reads it.
    const read = () => void readBlocks().catch(() => {});
    let readSince: number | null = null;
    const readIfNew = () => {
        const { phase, since } = connection.get();
        if (phase === "ready" && since !== readSince) read();
        readSince = phase === "ready" ? since : null;
    };
    const stopReading = connection.subscribe(readIfNew);
    const stopListening = client.on("push", (push) => {
        if (push.ev === "user" && push.blocks_changed) read();
    });
    readIfNew();
    return () => {
        stopReading();
        stopListening();
        reads++;
        blockedPeople.set([]);
    };
}
