import type { RoomId, UserId } from "@hubbub/sdk";
import { createStore } from "@/lib/store.ts";

export interface ShownPerson {
    user: UserId;
    opener: HTMLElement;
    /** The room in which the card was opened, which determines its actions. */
    room: RoomId | null;
}

export const shownPerson = createStore<ShownPerson | null>(null);

/** Opens the card of a person beside what was clicked: `showPerson(id, event.currentTarget)`. */
export function showPerson(user: UserId, opener: EventTarget, room?: RoomId): void {
    const open = location.pathname.match(/^\/rooms\/([^/]+)/)?.[1] ?? null;
    shownPerson.set({ user, opener: opener as HTMLElement, room: room ?? open });
}
