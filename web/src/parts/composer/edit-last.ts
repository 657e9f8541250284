import type { RoomId } from "@hubbub/sdk";
import { client } from "@/lib/client.ts";
import { editorOf, startEditing } from "@/lib/editing.ts";
import { focusComposer } from "@/lib/focus-composer.ts";
import { openTempField, takeTempField, tempField } from "@/lib/temp-field.ts";
import { text } from "@/lib/text/text.ts";
import { isWaitingToSend } from "./send.ts";

const POLL_INTERVAL_MS = 50;
/** After this time the message is taken to be stuck, and the room's field gets the caret back. */
const ARRIVAL_MS_MAX = 10_000;

const isSending = (room: RoomId): boolean =>
    isWaitingToSend(room) || client.timelines.get(room).outgoing.some(({ state }) => state !== "refused");

function lastOwn(room: RoomId) {
    const me = client.state.me.get()?.id;
    return client.timelines.get(room).messages.findLast(({ by, deleted }) => by === me && !deleted);
}

/** Opens the editor on the person's last message. One that is still being sent is awaited, or an older one would change. */
export async function editLast(room: RoomId): Promise<void> {
    if (!isSending(room)) {
        const last = lastOwn(room);
        return last && startEditing(room, last.seq);
    }
    const held = openTempField(`${room} last`, text("messages.edit"));
    for (let waited = 0; waited < ARRIVAL_MS_MAX && isSending(room); waited += POLL_INTERVAL_MS) {
        await new Promise((resolve) => setTimeout(resolve, POLL_INTERVAL_MS));
    }
    if (tempField.get() !== held) return;
    const last = lastOwn(room);
    if (last && !held.isLeft && !isSending(room) && !client.timelines.get(room).outgoing.length) {
        held.place = editorOf(room, last.seq);
        return startEditing(room, last.seq);
    }
    takeTempField(held.place);
    client.drafts.set(room, client.drafts.of(room).get() + held.parts().join("\n"));
    if (!held.isLeft) focusComposer(room);
}
