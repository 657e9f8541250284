/** The names of each community's own emoji. */

import { type CommunityId, listEmoji } from "@hubbub/sdk";
import { client } from "@/lib/client.ts";

const known = new Map<CommunityId, readonly string[]>();

client.on("push", (push) => void (push.ev === "community" && push.emoji_changed && known.delete(push.community)));

/** Those that are known; the first call for a community asks the server. */
export function customEmojiOf(community: CommunityId | null | undefined): readonly string[] {
    if (!community) return [];
    if (!known.has(community)) {
        known.set(community, []);
        listEmoji(client.api, community).then(
            (all) =>
                known.set(
                    community,
                    all.map(({ name }) => name),
                ),
            () => known.delete(community),
        );
    }
    return known.get(community) ?? [];
}
