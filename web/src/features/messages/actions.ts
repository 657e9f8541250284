/** Actions on a message, and which of them the person's permissions in its room allow. */

import { can, type Message, permissionsIn, type RoomId, type Seq } from "@hubbub/sdk";
import { client } from "@/lib/client.ts";
import { createStore } from "@/lib/store.ts";
import { attempt } from "@/ui/attempt.ts";

export interface Allowed {
    react: boolean;
    reply: boolean;
    thread: boolean;
    edit: boolean;
    pin: boolean;
    delete: boolean;
}

/** A view that calls this also calls `usePermissions`, to be redrawn when the permissions change. */
export function allowedOn({ room, by, deleted, thread, poll, forwarded }: Message): Allowed {
    const entry = client.state.rooms.get().get(room);
    const permissions = permissionsIn(client.state, { room });
    const isOpen = !entry?.archived;
    const isThread = entry?.kind === "thread" || parentOf(room) !== null;
    const isMine = by === client.state.me.get()?.id;
    const sends = isOpen && (can(permissions, "send") || (isThread && can(permissions, "sendInThreads")));
    const lives = !deleted && isOpen;
    return {
        react: lives && can(permissions, "react"),
        reply: lives && sends,
        thread: thread !== null || (lives && !isThread && can(permissions, "createThread")),
        edit: lives && isMine && !poll && !forwarded,
        pin: lives && can(permissions, "pin"),
        delete: lives && (isMine || can(permissions, "manageMessages")),
    };
}

/** The menu or dialog that is open over the list. There is at most one. */
export type Tool =
    | { kind: "menu"; room: RoomId; seq: Seq; at: DOMRect; list: RoomId }
    | { kind: "edits" | "reactions"; room: RoomId; seq: Seq }
    /** With `selected`, it acts on all of those. */
    | { kind: "delete" | "move"; room: RoomId; seq: Seq; selected?: readonly Message[] }
    | { kind: "calendar" | "emoji"; room: RoomId; seq: Seq; at: DOMRect };

export const openedTool = createStore<Tool | null>(null);
client.on("restored", () => openedTool.set(null));

/** The room or thread whose messages are being selected. `selection.ts` holds which ones. */
export const selectingIn = createStore<RoomId | null>(null);

export function react(room: RoomId, seq: Seq, emoji: string, on = true): void {
    attempt(client.react(room, seq, emoji, on));
}

/** The parent room of `room`, if that is the thread open in the side pane. */
export function parentOf(room: RoomId): RoomId | null {
    const [, parent, thread] = location.pathname.match(/^\/rooms\/([^/]+)\/(?:thread|search)\/([^/]+)/) ?? [];
    return parent && thread === room ? parent : null;
}
