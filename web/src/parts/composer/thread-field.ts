import type { RoomId } from "@hubbub/sdk";
import { openTempField, type TempField } from "@/lib/temp-field.ts";
import { text } from "@/lib/text/core.ts";
import { sendOrKeep } from "./send.ts";

/** From now on typing goes to the thread, even if its field has yet to load. */
export const awaitThreadField = (thread: RoomId): TempField =>
    passTo(thread, openTempField(thread, text("composer.thread")));

/** Assigns `held` to a thread. If the thread's field never opens, its text is still sent or saved as the draft there. */
export function passTo(thread: RoomId, held: TempField): TempField {
    held.place = thread;
    held.onDrop = () => sendOrKeep(thread, held.parts());
    return held;
}
