/** Who may act against whom, by the server's rules. It only decides what is offered. Pure. */

import { can, type Member, type RightName, type Role, type UserId } from "@hubbub/sdk";

export interface Hierarchy {
    owner: UserId | undefined;
    /** The highest first, and that of everyone last. */
    roles: readonly Role[];
}

export type Holder = Pick<Member, "roles" | "personal_permissions"> & { user: { id: UserId } };

/** The position of the highest role that is not self-assignable. The owner and personal administrators are above all. */
export function rankOf({ owner, roles }: Hierarchy, member: Holder): number {
    if (member.user.id === owner) return Number.POSITIVE_INFINITY;
    if (can(BigInt(member.personal_permissions ?? 0), "administrator")) return Number.MAX_SAFE_INTEGER;
    return roles.find((role) => !role.self_assignable && member.roles?.includes(role.id))?.position ?? 0;
}

export const isGranted = ({ roles }: Hierarchy, member: Holder, permission: RightName): boolean =>
    can(BigInt(member.personal_permissions ?? 0), permission) ||
    roles.some(
        (role) => (role.position === 0 || member.roles?.includes(role.id)) && can(BigInt(role.permissions), permission),
    );

/** Whether rank lets `actor` use a permission against `target`. Without roles, it depends on who has the permission. */
export function outranks(hierarchy: Hierarchy, actor: Holder, target: Holder, permission?: RightName): boolean {
    if (actor.user.id === target.user.id) return false;
    const theirs = rankOf(hierarchy, target);
    return (
        rankOf(hierarchy, actor) > theirs || (theirs === 0 && !(permission && isGranted(hierarchy, target, permission)))
    );
}
