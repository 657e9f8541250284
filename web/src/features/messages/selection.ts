/** The messages that are selected to be moved or deleted. All are in one room, which `selectingIn` names. */

import { BULK_MESSAGES_MAX, can, type Message, permissionsIn, type RoomId, type Seq } from "@hubbub/sdk";
import { client } from "@/lib/client.ts";
import { createStore } from "@/lib/store.ts";
import { openedTool, parentOf, selectingIn } from "./actions.ts";

/** In order of seq. It holds the messages themselves, because scrolling may drop them from the timeline. */
export const selection = createStore<readonly Message[]>([]);

/** Where a range begins, and what was selected apart from it. */
let anchor: { seq: Seq; others: readonly Message[] } | null = null;

/** What the person may do with anybody's messages in a room. */
export function bulkActionsIn(room: RoomId) {
    const rooms = client.state.rooms.get();
    const permissions = permissionsIn(client.state, { room });
    const isOpen = !rooms.get(room)?.archived && rooms.get(parentOf(room) ?? room)?.community !== null;
    return { move: isOpen && can(permissions, "moveMessages"), delete: isOpen && can(permissions, "manageMessages") };
}

export const maySelectIn = (room: RoomId): boolean => Object.values(bulkActionsIn(room)).includes(true);

export const mayMove = ({ room, deleted, thread, moved_to }: Message): boolean =>
    (!deleted || (!!thread && !moved_to)) && bulkActionsIn(room).move;

/** Beyond the limit, the last of `messages` are left out. */
function select(messages: readonly Message[]): void {
    const unique = new Map(messages.filter(({ deleted }) => !deleted).map((message) => [message.seq, message]));
    selection.set([...unique.values()].slice(0, BULK_MESSAGES_MAX).sort((one, other) => one.seq - other.seq));
}

export function toggleSelected(message: Message): void {
    const before = selectingIn.get() === message.room ? selection.get() : [];
    const others = before.filter(({ seq }) => seq !== message.seq);
    anchor = { seq: message.seq, others };
    select(others.length < before.length ? others : [...others, message]);
    selectingIn.set(message.room);
}

/** Selects everything between the last toggled message and this one, replacing the previous such range. */
export function selectRangeTo(message: Message): void {
    if (!anchor || selectingIn.get() !== message.room) {
        toggleSelected(message);
        return;
    }
    const [from, to] = [Math.min(anchor.seq, message.seq), Math.max(anchor.seq, message.seq)];
    const range = client.timelines.get(message.room).messages.filter(({ seq }) => seq >= from && seq <= to);
    select([...anchor.others, ...(message.seq < anchor.seq ? range.reverse() : range)]);
}

/** Applies edits, and drops messages that were deleted or moved meanwhile. */
export function refreshSelection(loaded: readonly Message[]): void {
    const current = new Map(loaded.map((message) => [message.seq, message]));
    const refresh = (messages: readonly Message[]) => messages.map((message) => current.get(message.seq) ?? message);
    if (anchor) anchor.others = refresh(anchor.others);
    select(refresh(selection.get()));
}

export function endSelection(room: RoomId): void {
    if (selectingIn.get() !== room) return;
    anchor = null;
    selectingIn.set(null);
    selection.set([]);
}

/** Opens the dialog that moves or deletes the selected messages, if the person may. */
export function actOnSelection(kind: "move" | "delete"): void {
    const selected = selection.get();
    const [first] = selected;
    if (first && bulkActionsIn(first.room)[kind]) openedTool.set({ kind, room: first.room, seq: first.seq, selected });
}
