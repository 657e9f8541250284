/** A person's rooms and their unread state. Pure. `read` and `head` move back only after a restore. */

import type { CommunityId, ListedRoom, Room, RoomId, RoomKind, Seq, UserId } from "./types.ts";

export interface RoomEntry {
    readonly id: RoomId;
    readonly community: CommunityId | null;
    readonly kind: RoomKind;
    /** For a conversation without a name of its own, the names of `people`. */
    readonly name: string;
    /** Whether `name` was set explicitly. */
    readonly isNamed?: true | undefined;
    readonly topic: string;
    readonly private: boolean;
    /** Whether an overwrite hides it from members without a role. */
    readonly restricted?: boolean | undefined;
    readonly category: string | null;
    readonly position: number;
    readonly slowModeS: number;
    readonly archived: boolean;
    /** Whether anyone may read it on the web. */
    readonly published: boolean;
    readonly parent: Room["parent"];
    /** The other members of a direct conversation or a group; empty for other rooms. */
    readonly people: readonly UserId[];
    /** The person's rights as a decimal string; missing in a thread that was not looked up. Use `permissionsIn`. */
    readonly permissions?: string | undefined;
    /** Whether links in its messages get previews. */
    readonly linkPreviews?: boolean | undefined;
    /** Set in a conversation that a stranger began, until the person accepts it. It should neither notify nor count. */
    readonly request?: "open" | "declined" | undefined;
    /** In a room that is not open it may be old: only the message that makes the room unread moves it. */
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

/** A room with its known markers; a new one has nothing unread until it gets a badge. */
export function entryOfRoom(room: Omit<Room, "head" | "created_at">, known?: RoomEntry): RoomEntry {
    return {
        id: room.id,
        community: room.community,
        kind: room.kind,
        name: room.name,
        isNamed: (room.kind === "group" && !!room.name) || undefined,
        topic: room.topic,
        private: room.private,
        restricted: room.restricted,
        category: room.category,
        position: room.position,
        slowModeS: room.slow_mode_s,
        archived: room.archived,
        published: room.published,
        parent: room.parent,
        people: known?.people ?? [],
        permissions: room.permissions,
        linkPreviews: room.link_previews,
        request: room.declined ? "declined" : room.request ? "open" : undefined,
        head: known?.head ?? 0,
        read: known?.read ?? 0,
        mentions: known?.mentions ?? 0,
    };
}

/** A room from `sync`. A conversation keeps the name made from its people for as long as they are the same. */
export function entryOfListed(
    room: ListedRoom,
    community: CommunityId | null,
    me: UserId | undefined,
    known?: RoomEntry,
): RoomEntry {
    const people = room.people?.filter((user) => user !== me) ?? [];
    const isSame = known && !known.isNamed && `${people}` === `${known.people}`;
    const name = room.name || (isSame ? known.name : "");
    return { ...entryOfRoom({ ...room, community, parent: null }, known), name, people };
}

/** The room after a badge, which is `[head, read, mentions]`. */
export function withBadge(
    room: RoomEntry,
    [head = 0, read = 0, mentions = room.mentions]: readonly number[],
): RoomEntry {
    return { ...room, head: Math.max(room.head, head), read: Math.max(room.read, read), mentions };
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
