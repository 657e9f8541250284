import type { RoomId } from "@hubbub/sdk";

const focusField = (within: string) =>
    document.querySelector<HTMLElement>(`${within} :is(textarea, [contenteditable=true])`)?.focus();

/** Puts the caret where a message to the open room is written. */
export const focusRoomComposer = (): void => focusField("#composer");

/** Puts the caret into the field of a room or a thread. */
export const focusComposer = (room: RoomId): void => focusField(`[data-composer="${room}"]`);
