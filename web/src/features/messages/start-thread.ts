import { asRefusal, type RoomId, type Seq } from "@hubbub/sdk";
import { navigate } from "wouter/use-browser-location";
import { client } from "@/lib/client.ts";
import { routes } from "@/lib/routes.ts";
import { type TempField, tempField } from "@/lib/temp-field.ts";
import { text } from "@/lib/text/text.ts";
import { sendOrKeep } from "@/parts/composer/send.ts";
import { passTo } from "@/parts/composer/thread-field.ts";
import { toast } from "@/ui/toasts.tsx";

/** The most attempts across disconnects. The request is idempotent. */
const TRIES_MAX = 5;

/** Temporary fields whose thread is being created, in case the action is chosen twice. */
const starting = new WeakSet<TempField>();

/** Creates and opens a message's thread. If that is refused, `held` stays on screen with the typed text. */
export async function startThread(room: RoomId, seq: Seq, held: TempField): Promise<void> {
    if (starting.has(held)) return;
    starting.add(held);
    try {
        const thread = await make(room, seq, () => tempField.get() === held || held.area.value !== "");
        if (!thread) return;
        if (tempField.get() !== held) return sendOrKeep(thread, held.parts());
        passTo(thread, held);
        navigate(routes.thread(room, thread));
    } finally {
        starting.delete(held);
    }
}

async function make(room: RoomId, seq: Seq, isWanted: () => boolean): Promise<RoomId | null> {
    for (let tries = 1; ; tries++) {
        if (client.state.connection.get().phase === "waiting") toast(text("messages.threadWaits"));
        await client.ready();
        if (!isWanted()) return null;
        try {
            return (await client.thread(room, seq)).room;
        } catch (error) {
            if (asRefusal(error).code !== "disconnected" || tries === TRIES_MAX) throw error;
        }
    }
}
