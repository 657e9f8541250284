import type { RoomEntry, RoomId } from "@hubbub/sdk";
import { useRef, useSyncExternalStore } from "react";
import { client } from "./client.ts";

const CHANGES_WITH_MESSAGES = ["head", "read", "mentions"];

const isSame = (one: RoomEntry, other: RoomEntry): boolean =>
    Object.entries(one).every(
        ([name, value]) => CHANGES_WITH_MESSAGES.includes(name) || Object.is(value, other[name as keyof RoomEntry]),
    );

/**
 * A room's name, kind and settings. Unlike `useRoom`, this does not render for every message, so `head`, `read` and
 * `mentions` may be stale.
 */
export function useRoomMetadata(id: RoomId): RoomEntry | undefined {
    const last = useRef<RoomEntry | undefined>(undefined);
    return useSyncExternalStore(client.state.rooms.subscribe, () => {
        const next = client.state.rooms.get().get(id);
        if (!next || !last.current || !isSame(next, last.current)) last.current = next;
        return last.current;
    });
}
