/** The message being edited: chosen in the list, or by arrow-up in an empty field. */

import type { RoomId, Seq } from "@hubbub/sdk";
import { useSyncExternalStore } from "react";
import { client } from "./client.ts";
import { jumpTo } from "./jump.ts";
import { createStore } from "./store.ts";
import { dropTempField, openTempField } from "./temp-field.ts";
import { text } from "./text/core.ts";

const editing = createStore<{ room: RoomId; seq: Seq } | null>(null);

client.on("restored", () => editing.set(null));

/** The temporary field `place` of a message's editor. */
export const editorOf = (room: RoomId, seq: Seq): string => `${room} edit ${seq}`;

export function startEditing(room: RoomId, seq: Seq): void {
    openTempField(editorOf(room, seq), text("messages.edit")).onDrop = () => stopEditing(room, seq);
    editing.set({ room, seq });
    // The editor opens in the message's row, which may be far up the list or behind a pane.
    const row = document.querySelector<HTMLElement>(`[data-list="${room}"] [data-room="${room}"][data-seq="${seq}"]`);
    if (!row?.offsetParent) jumpTo(room, seq);
}

/** Does nothing if another message is being edited by now. */
export function stopEditing(room: RoomId, seq: Seq): void {
    dropTempField(editorOf(room, seq));
    if (editedIn(room) === seq) editing.set(null);
}

function editedIn(room: RoomId): Seq | null {
    const now = editing.get();
    return now?.room === room ? now.seq : null;
}

export const useEditing = (room: RoomId): Seq | null => useSyncExternalStore(editing.subscribe, () => editedIn(room));
