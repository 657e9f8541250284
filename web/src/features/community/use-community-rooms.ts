import type { CommunityId, RoomEntry } from "@hubbub/sdk";
import { useRooms } from "@/lib/client.ts";

/** A community's rooms in their order, without threads. */
export const useCommunityRooms = (id: CommunityId): RoomEntry[] =>
    [...useRooms().values()]
        .filter((room) => room.community === id && room.kind !== "thread")
        .sort((one, other) => one.position - other.position);
