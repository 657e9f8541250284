/** The mentionable names in a room that the client already knows. */

import type { Role } from "@hubbub/sdk";
import { isConversation, type RoomEntry, type RoomId, type UserId } from "@hubbub/sdk";
import { client } from "@/lib/client.ts";
import type { Names } from "./names.ts";

/** The rooms of the same community, or all rooms for a conversation. */
export function roomsBeside(room: RoomId): RoomEntry[] {
    const rooms = client.state.rooms.get();
    const parent = rooms.get(room);
    const open = communityOf(parent);
    return [...rooms.values()].filter(
        (entry) => !isConversation(entry) && entry.kind !== "thread" && (!open || entry.community === open),
    );
}

/** A thread opened by URL may have no community yet, so fall back to the open room's. */
const communityOf = (room: RoomEntry | undefined): string | null =>
    room?.community ?? client.state.rooms.get().get(room?.parent?.room ?? "")?.community ?? null;

/** The roles that the server has suggested, by community. */
const suggestedRoles = new Map<string | null, Map<string, Role>>();

export function learnRoles(room: RoomId, roles: readonly Role[]): void {
    const community = communityOf(client.state.rooms.get().get(room));
    suggestedRoles.set(
        community,
        new Map([...(suggestedRoles.get(community) ?? []), ...roles.map((role) => [role.id, role] as const)]),
    );
}

export function knownNames(room: RoomId): Names {
    let users: Map<string, UserId> | undefined;
    return {
        userOf(name) {
            users ??= new Map(
                [...client.state.users.keys()].flatMap((id) => {
                    const user = client.state.users.get(id);
                    return user ? [[user.name, id] as const] : [];
                }),
            );
            return users.get(name);
        },
        nameOf: (id) => client.state.users.get(id)?.name,
        rooms: roomsBeside(room),
        roles: [...(suggestedRoles.get(communityOf(client.state.rooms.get().get(room)))?.values() ?? [])],
    };
}
