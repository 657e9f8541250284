/** Names take the colour of their highest coloured role. */

import type { Role, RoomId } from "@hubbub/sdk";
import { useEffect, useLayoutEffect } from "react";
import { useLocation } from "wouter";
import { client, useValue } from "@/lib/client.ts";
import { useRoomMetadata } from "@/lib/room-metadata.ts";
import { followAuthors, heldRoles } from "./held-roles.ts";
import { themedColour } from "./legible.ts";
import { nameColours } from "./name-colours.ts";
import { useRoles } from "./use-roles.ts";

const colours = new WeakMap<Role, string>();

/** The CSS colour for the name of somebody who holds the roles `held`. `roles` has the highest first. */
export function colourOf(roles: readonly Role[] = [], held: readonly string[] = []): string | undefined {
    const role = roles.find(({ id, colour }) => colour && held.includes(id));
    if (!role?.colour) return undefined;
    if (!colours.has(role)) colours.set(role, themedColour(role.colour));
    return colours.get(role);
}

/**
 * Colours all whose roles are known, and reads those of the authors in a room and its open thread. A community without
 * coloured roles makes no request.
 */
export function useAuthorColours(room: RoomId): void {
    const thread = useLocation()[0].match(/\/thread\/([^/]+)/)?.[1] ?? null;
    const community = useRoomMetadata(room)?.community ?? "";
    const roles = useRoles(community);
    const [held, lists] = [useValue(heldRoles), useValue(client.state.lists)];
    const hasColours = !!roles?.some(({ colour }) => colour);
    useEffect(
        () => (hasColours ? followAuthors(community, room, thread) : undefined),
        [hasColours, community, room, thread],
    );
    useLayoutEffect(() => {
        const before = nameColours.get();
        const next = Object.entries(held).flatMap(([id, members]) =>
            [...members].flatMap(([user, ids]) => {
                const colour = colourOf(lists.get(id)?.roles, ids);
                return colour ? [[`${id} ${user}`, colour] as const] : [];
            }),
        );
        // A new value redraws every message.
        const isSame =
            next.length === Object.keys(before).length && next.every(([key, colour]) => before[key] === colour);
        if (!isSame) nameColours.set(Object.fromEntries(next));
    }, [held, lists]);
}
