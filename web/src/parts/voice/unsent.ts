/** Recordings that are neither sent nor discarded. They wait in their room while the page is open. */

import type { RoomId } from "@hubbub/sdk";
import { client } from "@/lib/client.ts";
import { createStore } from "@/lib/store.ts";
import type { Recording } from "./recorder.ts";

/** At most 48 MB. Beyond this, the oldest is dropped. */
const UNSENT_MAX = 10;

/** A finished recording, or one that is being made. */
export type Unsent = Recording | "recording";

export const unsentVoice = createStore<ReadonlyMap<RoomId, Unsent>>(new Map());

export function setUnsentVoice(room: RoomId, unsent: Unsent | null): void {
    const others = [...unsentVoice.get()].filter(([id]) => id !== room);
    unsentVoice.set(new Map(unsent ? [...others.slice(1 - UNSENT_MAX), [room, unsent]] : others));
}

client.state.me.subscribe(() => client.state.me.get() || unsentVoice.set(new Map()));

addEventListener("beforeunload", (event) => {
    if (unsentVoice.get().size) event.preventDefault();
});
