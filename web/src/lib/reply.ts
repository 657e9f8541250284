/** For each room, the message that the next one replies to: chosen in the list, shown in the composer. */

import type { RoomId, Seq } from "@hubbub/sdk";
import { client } from "./client.ts";
import { createStore } from "./store.ts";

export const replies = createStore<Readonly<Record<RoomId, Seq | null>>>({});

client.on("restored", () => replies.set({}));

export const setReply = (room: RoomId, seq: Seq | null): void => replies.set({ ...replies.get(), [room]: seq });

/** Returns the reply target for a message being sent, and clears it. */
export function takeReply(room: RoomId): Seq | null {
    const seq = replies.get()[room] ?? null;
    setReply(room, null);
    return seq;
}
