/** A person's rooms and their unread state. Pure. `read` and `head` move back only after a restore. */

import type { CommunityId, Room, RoomId, RoomKind, Seq, ThreadState, UserId } from "./types.ts";

export interface RoomEntry {
    readonly id: RoomId;
    readonly community: CommunityId | null;
    readonly kind: RoomKind;
    /** For a conversation without a name of its own, the names of `people`. */
    readonly name: string;
    /** Whether `name` was chosen for it. */
    readonly isNamed?: true | undefined;
    readonly topic: string;
    readonly private: boolean;
    readonly category: string | null;
    readonly position: number;
    readonly slowModeS: number;
    readonly archived: boolean;
    /** Whether anyone may read it on the web. */
    readonly published: boolean;
    readonly parent: Room["parent"];
    /** The other members of a direct conversation or a group; empty for other rooms. */
    readonly people: readonly UserId[];
    /** The person's rights as a decimal string; missing until REST has listed the room. Use `permissionsIn`. */
    readonly permissions?: string | undefined;
    readonly head: Seq;
    readonly read: Seq;
    readonly mentions: number;
}

export const isUnread = (room: RoomEntry): boolean => room.head > room.read;

/** The unread mentions in a room and in its threads. */
export function mentionsIn(rooms: ReadonlyMap<RoomId, RoomEntry>, id: RoomId): number {
    let count = 0;
    for (const room of rooms.values()) if (room.id === id || room.parent?.room === id) count += room.mentions;
    return count;
}

/** Whether it is a direct conversation or a group, and is therefore named after its people. */
export const isConversation = (room: { readonly kind: RoomKind }): boolean =>
    room.kind === "dm" || room.kind === "group";

/** A room from the answer to `identify`. Its topic and settings follow with the community's list. */
export function entryOfState(state: ThreadState): RoomEntry {
    return {
        id: state.room,
        community: state.community ?? null,
        kind: state.kind,
        name: state.name,
        topic: "",
        private: false,
        category: null,
        position: 0,
        slowModeS: 0,
        archived: false,
        published: false,
        parent: state.parent ?? null,
        people: [],
        head: state.head,
        read: state.read,
        mentions: state.mentions,
    };
}

/** A room from REST, keeping the known markers and people. A new room starts out as read. */
export function entryOfRoom(room: Room, known?: RoomEntry): RoomEntry {
    return {
        id: room.id,
        community: room.community,
        kind: room.kind,
        name: room.name || (known?.name ?? ""),
        isNamed: (room.kind === "group" && !!room.name) || undefined,
        topic: room.topic,
        private: room.private,
        category: room.category,
        position: room.position,
        slowModeS: room.slow_mode_s,
        archived: room.archived,
        published: room.published,
        parent: room.parent,
        people: known?.people ?? [],
        permissions: room.permissions,
        head: known?.head ?? room.head,
        read: known?.read ?? room.head,
        mentions: known?.mentions ?? 0,
    };
}

/** The room after events by others have moved it to `head`. */
export function withHead(room: RoomEntry, head: Seq, mentions = room.mentions): RoomEntry {
    if (head <= room.head && mentions === room.mentions) return room;
    return { ...room, head: Math.max(room.head, head), mentions };
}

/** The room after it was read up to `seq`, here or on another device. */
export function withRead(room: RoomEntry, seq: Seq): RoomEntry {
    if (seq <= room.read) return room;
    return { ...room, read: seq, head: Math.max(room.head, seq), mentions: seq >= room.head ? 0 : room.mentions };
}
