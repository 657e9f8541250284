import type { RoomId } from "@hubbub/sdk";
import { openStandIn, type StandIn } from "@/lib/stand-in.ts";
import { text } from "@/lib/text/text.ts";

/** From now on typing goes to the thread, even if its field has yet to load. */
export const awaitThreadField = (thread: RoomId): StandIn =>
    passTo(thread, openStandIn(thread, text("composer.thread")));

/** What `held` holds is for this thread, and is sent or kept there if its field never opens. */
export function passTo(thread: RoomId, held: StandIn): StandIn {
    held.place = thread;
    held.onDrop = () => void import("./send.ts").then(({ sendOrKeep }) => sendOrKeep(thread, held.parts()));
    return held;
}
