/** The selected community: the one in the URL, or else the previous one. */

import type { CommunityId, RoomEntry, RoomId } from "@hubbub/sdk";
import { useEffect } from "react";
import { useLocation } from "wouter";
import { useCommunities, useMe, useValue } from "@/lib/client.ts";
import { useListedRooms } from "@/lib/listed-rooms.ts";
import { load, save } from "@/lib/storage.ts";
import { createStore } from "@/lib/store.ts";

/** The pseudo-community of direct messages. */
export const DIRECT = "direct";
export type Chosen = CommunityId | typeof DIRECT;

const kept = createStore<Chosen>(load("community", { id: "" }).id);

/** A conversation has no community, so it keeps the current list. */
export function communityOf(path: string, rooms: ReadonlyMap<RoomId, RoomEntry>): Chosen | null {
    const [, view, id = ""] = path.split("/");
    if (view === DIRECT) return DIRECT;
    if (view === "communities") return id;
    return view === "rooms" ? (rooms.get(id)?.community ?? null) : null;
}

export function useChosen(): Chosen {
    const [path] = useLocation();
    const rooms = useListedRooms();
    const communities = useCommunities();
    const before = useValue(kept);
    const isLoaded = useMe() !== null;
    // Keep the last selection until the communities have loaded.
    const isThere = before === DIRECT || communities.has(before) || (before !== "" && !isLoaded);
    const first: Chosen = communities.keys().next().value ?? DIRECT;
    const named = communityOf(path, rooms);
    // The URL of a community that the reader has not joined leaves the lists as they are.
    const isForeign = isLoaded && named !== DIRECT && !communities.has(named ?? "");
    const chosen = (isForeign ? null : named) ?? (isThere ? before : first);
    const isKnown = communities.size > 0;
    useEffect(() => {
        if (!isKnown) return;
        kept.set(chosen);
        save("community", { id: chosen });
    }, [chosen, isKnown]);
    return chosen;
}
