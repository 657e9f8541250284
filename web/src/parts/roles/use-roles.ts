/** The roles of a community, and who outranks whom. */

import { type CommunityId, type Member, type Push, type RightName, type Role, readMember } from "@hubbub/sdk";
import { useEffect, useSyncExternalStore } from "react";
import { client, useCommunities, useMe } from "@/lib/client.ts";
import { useLoaded } from "@/lib/use-loaded.ts";
import { type Hierarchy, type Holder, outranks, rankOf } from "./hierarchy.ts";

const { lists } = client.state;

/** A community's roles, the highest first. */
export const useRoles = (id: CommunityId): readonly Role[] | undefined =>
    useSyncExternalStore(lists.subscribe, () => lists.get().get(id)?.roles);

/** The roles that members may choose for themselves. */
export const useSelfAssignableRoles = (id: CommunityId): readonly Role[] =>
    useRoles(id)?.filter((role) => role.self_assignable) ?? [];

/** Whether a push changes a community's roles, its owner or the person's permissions in it. */
export const changesRanks = (push: Push, id: CommunityId | null | undefined): boolean =>
    push.ev === "sync" && !!push.lists?.some((list) => list.community === id && (list.roles || list.details));

export const useHierarchy = (id: CommunityId): Hierarchy => ({
    owner: useCommunities().get(id)?.owner,
    roles: useRoles(id) ?? [],
});

export interface Rank {
    hierarchy: Hierarchy;
    actor: Holder;
    /** The position of the person's highest role that is not self-assignable; infinite for the owner. */
    position: number;
    outranks: (member: Member, permission?: RightName) => boolean;
    /** The roles that the person's rank allows them to give. */
    lowerRoles: readonly Role[];
}

/** The person's rank. It only decides what is offered; the server checks every action. */
export function useRank(id: CommunityId): Rank {
    const me = useMe()?.id ?? "";
    const hierarchy = useHierarchy(id);
    // The roles that the person holds are not pushed, but their permissions change with them.
    const { value: mine, reload } = useLoaded(id, () => readMember(client.api, id, me));
    useEffect(() => client.on("push", (push) => void (changesRanks(push, id) && reload())), [id, reload]);
    const actor = { roles: [], ...mine, user: { id: me } };
    const position = rankOf(hierarchy, actor);
    return {
        hierarchy,
        actor,
        position,
        outranks: (member, permission) => outranks(hierarchy, actor, member, permission),
        lowerRoles: hierarchy.roles.filter((role) => role.id !== id && role.position < position),
    };
}
