import type { RoomEntry, RoomId } from "@hubbub/sdk";
import { useRef, useSyncExternalStore } from "react";
import { client } from "./client.ts";

const CHANGES_WITH_MESSAGES = ["head", "read", "mentions"];

const isSame = (one: RoomEntry, other: RoomEntry): boolean =>
    Object.entries(one).every(
        ([name, value]) => CHANGES_WITH_MESSAGES.includes(name) || Object.is(value, other[name as keyof RoomEntry]),
    );

/**
 * A room for views that do not show what is unread: its name, kind and settings. In a busy room `useRoom` draws anew for
 * every message, and this does not; `head`, `read` and `mentions` are those of an earlier moment.
 */
export function useRoomMetadata(id: RoomId): RoomEntry | undefined {
    const last = useRef<RoomEntry | undefined>(undefined);
    return useSyncExternalStore(client.state.rooms.subscribe, () => {
        const next = client.state.rooms.get().get(id);
        if (!next || !last.current || !isSame(next, last.current)) last.current = next;
        return last.current;
    });
}
