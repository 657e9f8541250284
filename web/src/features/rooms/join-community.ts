import { type CommunityId, joinCommunity } from "@hubbub/sdk";
import { client } from "@/lib/client.ts";

/** Joins an open community. When this settles, its rooms are known. */
export async function join(id: CommunityId): Promise<void> {
    await joinCommunity(client.api, id);
    await client.directory.read(id);
}
