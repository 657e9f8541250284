import type { RoomId } from "@hubbub/sdk";
import { useEffect } from "react";
import { client } from "@/lib/client.ts";
import { defer } from "@/lib/deferred.ts";
import { useRoomMetadata } from "@/lib/room-metadata.ts";
import { useRoomName } from "@/parts/room/room-name.ts";

/** At this size the set is emptied, and hidden rooms are asked for once more. */
const REQUESTED_MAX = 200;
/** Without this, a hidden room would be looked up whenever a row that names it is drawn. */
const requested = new Set<RoomId>();

/** The name of a room or thread at the other end of a move; empty if the reader cannot see it. */
export function usePlaceName(room: RoomId): string {
    const entry = useRoomMetadata(room);
    // A thread that has moved is archived and has lost its title, so its room says more.
    const name = useRoomName(entry?.archived && entry.parent ? entry.parent.room : room);
    useEffect(() => {
        if (name || requested.has(room)) return;
        if (requested.size >= REQUESTED_MAX) requested.clear();
        requested.add(room);
        defer(async () => {
            await client.ready();
            if (await client.findRoom(room)) requested.delete(room);
        });
    }, [room, name]);
    return name;
}
