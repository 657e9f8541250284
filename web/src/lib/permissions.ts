import { can, permissionsIn, type RightName, type RightsScope } from "@hubbub/sdk";
import { useSyncExternalStore } from "react";
import { client } from "./client.ts";

export type May = (permission: RightName) => boolean;

/** The person's permissions in a room or a community, as the server reports them. Until it has, they have none. */
export function usePermissions(scope: RightsScope): May {
    const { state } = client;
    const read = () => permissionsIn(state, scope);
    // A snapshot is a bigint, so the view is redrawn only when the permissions themselves change.
    useSyncExternalStore(("room" in scope ? state.rooms : state.communities).subscribe, read);
    useSyncExternalStore(("room" in scope ? state.access.of(scope.room) : state.communities).subscribe, read);
    const permissions = read();
    return (permission) => can(permissions, permission);
}
