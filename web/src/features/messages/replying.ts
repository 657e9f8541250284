/** Starts a reply to a message, in its room or in a thread. */

import type { Message, RoomId, Seq } from "@hubbub/sdk";
import { navigate } from "wouter/use-browser-location";
import { focusComposer } from "@/lib/focus-composer.ts";
import { setReply } from "@/lib/reply.ts";
import { routes } from "@/lib/routes.ts";
import { openTempField } from "@/lib/temp-field.ts";
import { text } from "@/lib/text/core.ts";
import { awaitThreadField } from "@/parts/composer/thread-field.ts";
import { attempt } from "@/ui/attempt.ts";
import { startThread } from "./start-thread.ts";

/** `list` is the room or thread where the action was chosen. A thread's root message is answered in the thread. */
export function answer(room: RoomId, seq: Seq, list: RoomId): void {
    if (list === room) setReply(room, seq);
    focusComposer(list);
}

/** Typing goes to the thread at once, even if the server has yet to create it. */
export function openThread({ room, seq, thread }: Message): void {
    if (thread) {
        awaitThreadField(thread.room);
        navigate(routes.thread(room, thread.room));
        return;
    }
    const held = openTempField(`${room} ${seq}`, text("composer.thread"));
    attempt(startThread(room, seq, held));
}
