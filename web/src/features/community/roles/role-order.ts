import type { Role } from "@hubbub/sdk";
import { GROUPS, hasPermission, setOf } from "@/parts/roles/permissions.ts";

const POWERS = setOf([...GROUPS.moderating, ...GROUPS.managing]);
const powersOf = (set: bigint): bigint => (hasPermission(set, "administrator") ? POWERS : set & POWERS);

/**
 * The role above which a new one with these permissions belongs: it passes those with fewer powers, and no other.
 * `roles` are the movable roles, highest first.
 */
export function roleBelowNew(roles: readonly Role[], permissions: bigint): Role | undefined {
    const own = powersOf(permissions);
    const others = roles.filter((role) => {
        const theirs = powersOf(BigInt(role.permissions));
        return theirs === own || (theirs & ~own) !== 0n;
    });
    return roles.find((role) => others.every((other) => role.position < other.position));
}

/**
 * The new positions that put `lower` directly above its neighbour `upper`. `roles` are the movable roles, highest
 * first. If the two are tied, `lower` moves up by one, as does each role that it would collide with.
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
