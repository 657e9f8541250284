/**
 * Applies the answer to `sync`, and its pushes, to `state`.
 *
 * Invariant: a list in `state` is exactly what its cursor names, so nothing else may change a listed room's settings.
 */

import { entryOfListed, withBadge } from "./rooms.ts";
import type { State } from "./state.ts";
import type { RoomId, Synced } from "./types.ts";

/** The key of the conversations among the lists. */
const CONVERSATIONS = "conversations";

export type ListCursors = Record<string, string>;

export interface Applied {
    /** Rooms that are new to the person, or in which their permissions have changed. */
    renewed: RoomId[];
    /** A change did not fit the list that is held. Its cursor was dropped, so the next `sync` brings the whole list. */
    isBehind: boolean;
}

/** `sentCursors` has the cursors of the request, if this is an answer. */
export function applySync(
    state: State,
    { lists = [], left = [], badges = {} }: Synced,
    sentCursors?: ListCursors,
): Applied {
    const known = state.rooms.get();
    const rooms = new Map(known);
    const communities = new Map(state.communities.get());
    const held = new Map(state.lists.get());
    const applied: Applied = { renewed: [], isBehind: false };
    const empty = (community: string | null) => {
        for (const room of rooms.values()) if (room.community === community && !room.parent) rooms.delete(room.id);
    };

    // An answer names every community of the person.
    const gone = sentCursors
        ? [...communities.keys()].filter((id) => !lists.some((list) => list.community === id))
        : left;
    for (const id of gone) {
        communities.delete(id);
        held.delete(id);
        empty(id);
    }

    for (const { community, cursor, whole, details, member_count, removed = [], ...list } of lists) {
        const key = community ?? CONVERSATIONS;
        const before = whole ? { cursor, roles: [], categories: [] } : held.get(key);
        // A push may have advanced the list while the request was in flight.
        if (!before || (sentCursors && before.cursor !== sentCursors[key] && before.cursor !== cursor)) {
            held.delete(key);
            applied.isBehind ||= !sentCursors || key in sentCursors;
            continue;
        }
        const roles = list.roles?.sort((one, other) => other.position - one.position) ?? before.roles;
        held.set(key, { cursor, roles, categories: list.categories ?? before.categories });
        const old = communities.get(key);
        const now = details ?? old;
        const count = member_count ?? old?.member_count ?? 0;
        if (now && (details || count !== old?.member_count)) communities.set(key, { ...now, member_count: count });
        if (whole) empty(community);
        for (const id of removed) rooms.delete(id);
        for (const room of list.rooms ?? []) {
            const { id, permissions } = room;
            rooms.set(id, entryOfListed(room, community, state.me.get()?.id, known.get(id)));
            if (permissions === known.get(id)?.permissions) continue;
            applied.renewed.push(id);
            const access = state.access.get(id);
            if (access) state.access.set(id, { ...access, permissions: BigInt(permissions) });
        }
    }

    for (const [id, badge] of Object.entries(badges)) {
        const room = rooms.get(id);
        if (room) rooms.set(id, withBadge(room, badge));
    }
    if (lists.length || gone.length) {
        state.communities.set(communities);
        state.lists.set(held);
    }
    state.setRooms([...rooms.values()]);
    return applied;
}
