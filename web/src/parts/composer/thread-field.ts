import type { RoomId } from "@hubbub/sdk";
import { openStandIn, type StandIn } from "@/lib/stand-in.ts";
import { text } from "@/lib/text/core.ts";
import { sendOrKeep } from "./send.ts";

/** From now on typing goes to the thread, even if its field has yet to load. */
export const awaitThreadField = (thread: RoomId): StandIn =>
    passTo(thread, openStandIn(thread, text("composer.thread")));

/** Assigns `held` to a thread. If the thread's field never opens, its text is still sent or saved as the draft there. */
export function passTo(thread: RoomId, held: StandIn): StandIn {
    held.place = thread;
    held.onDrop = () => sendOrKeep(thread, held.parts());
    return held;
}
