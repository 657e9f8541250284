/** The message that the next one of a room will answer, chosen in the list and shown where one writes. */

import type { RoomId, Seq } from "@hubbub/sdk";
import { useSyncExternalStore } from "react";
import { client } from "./client.ts";
import { createStore } from "./store.ts";

const replies = createStore<Readonly<Record<RoomId, Seq | null>>>({});

client.on("restored", () => replies.set({}));

export const setReply = (room: RoomId, seq: Seq | null): void => replies.set({ ...replies.get(), [room]: seq });

/** For the message that is being sent: the next one answers nothing. */
export function takeReply(room: RoomId): Seq | null {
    const seq = replies.get()[room] ?? null;
    setReply(room, null);
    return seq;
}

export const useReply = (room: RoomId): Seq | null =>
    useSyncExternalStore(replies.subscribe, () => replies.get()[room] ?? null);
