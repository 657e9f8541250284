import type { Role } from "@hubbub/sdk";

/**
 * The new positions that put `lower` directly above its neighbour `upper`. `roles` are those that may be moved, the
 * highest first. Peers have no positions to swap, so the role goes up by one, and so do those that it would catch up with.
 */
export function swapped(roles: readonly Role[], upper: Role, lower: Role): [role: string, position: number][] {
    const order = roles.map((role) => (role === upper ? lower : role === lower ? upper : role));
    const changes: [string, number][] = [];
    const start = roles.indexOf(lower);
    let below = 0;
    for (let at = start; at >= 0; at--) {
        const [role, slot] = [order[at], roles[at]];
        if (!role || !slot || (at < start - 1 && slot.position > below)) break;
        below = at === start ? slot.position : Math.max(slot.position, below + 1);
        if (below !== role.position) changes.unshift([role.id, below]);
    }
    return changes;
}
