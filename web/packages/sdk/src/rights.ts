/** Permissions (docs/protocol.md, section 10). */

import { Right } from "./gen/rights.ts";
import type { State } from "./state.ts";
import type { CommunityId, RoomId } from "./types.ts";

export { Right };
export type RightName = keyof typeof Right;

/** Whether `permissions` include a right. An administrator has all rights. */
export function can(permissions: bigint | undefined, right: RightName): boolean {
    if (permissions === undefined) return false;
    const has = (bit: number) => ((permissions >> BigInt(bit)) & 1n) === 1n;
    return has(Right[right]) || has(Right.administrator);
}

/** Where rights apply. A room's rights can differ from those in its community. */
export type RightsScope = { room: RoomId } | { community: CommunityId };

/** The person's permissions in a room or a community; undefined until the server has reported them. */
export function permissionsIn(state: State, scope: RightsScope): bigint | undefined {
    const permissions =
        "room" in scope
            ? (state.access.get(scope.room) ?? state.rooms.get().get(scope.room))?.permissions
            : state.communities.get().get(scope.community)?.permissions;
    return permissions === undefined ? undefined : BigInt(permissions);
}
