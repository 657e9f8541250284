import type { RoomId } from "@hubbub/sdk";

const focusField = (within: string) =>
    document.querySelector<HTMLElement>(`${within} :is(textarea, [contenteditable=true])`)?.focus();

/** Focuses the open room's composer. */
export const focusRoomComposer = (): void => focusField("#composer");

/** Focuses the composer of a room or a thread. */
export const focusComposer = (room: RoomId): void => focusField(`[data-composer="${room}"]`);
