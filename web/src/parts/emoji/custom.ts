/** Each community's own emoji. */

import { type CommunityId, type CustomEmoji, listEmoji, type RoomId } from "@hubbub/sdk";
import { useContext } from "react";
import { client, SourceRoom, useValue } from "@/lib/client.ts";
import { createStore } from "@/lib/store.ts";

const NONE: readonly CustomEmoji[] = [];
const known = createStore<Readonly<Record<CommunityId, readonly CustomEmoji[]>>>({});
const requested = new Set<CommunityId>();

function read(community: CommunityId): void {
    requested.add(community);
    listEmoji(client.api, community).then(
        (all) => known.set({ ...known.get(), [community]: all }),
        () => requested.delete(community),
    );
}

client.on("push", (push) => {
    if (push.ev === "community" && push.emoji_changed && requested.has(push.community)) read(push.community);
});

/**
 * The custom emoji loaded for a room; the first call for a community fetches them. Most threads are not in the room
 * list, so the open room is used for them.
 */
export function customEmojiIn(room?: RoomId | null): readonly CustomEmoji[] {
    const rooms = client.state.rooms.get();
    const community = (rooms.get(room ?? "") ?? rooms.get(location.pathname.split("/")[2] ?? ""))?.community;
    if (!community) return NONE;
    if (!requested.has(community)) read(community);
    return known.get()[community] ?? NONE;
}

export function useCustomEmoji(room?: RoomId | null): readonly CustomEmoji[] {
    useValue(known);
    const source = useContext(SourceRoom);
    return customEmojiIn(room ?? source);
}
