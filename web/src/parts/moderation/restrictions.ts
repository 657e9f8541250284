/** Finds out why the person may not write in a community. */

import { type Community, type CommunityId, can, readMember, readOwnTimeout, readRaidMode } from "@hubbub/sdk";
import { client } from "@/lib/client.ts";
import { createStore } from "@/lib/store.ts";

export interface Restriction {
    kind: "timeout" | "raid";
    until: string;
    reason: string | null;
}

/** Allows for a difference between the clocks. */
const MARGIN_MS = 1_000;
/** Timers overflow after 24 days, so a longer timeout is checked once a day. */
const WAIT_MS_MAX = 86_400_000;

export const restrictions = createStore<Readonly<Record<CommunityId, Restriction | null>>>({});

async function restrictionIn({ id, permissions }: Community): Promise<Restriction | null> {
    // Both kinds take away `send`, so most people need no request.
    if (permissions === undefined || can(BigInt(permissions), "send")) return null;
    const { roles, joined_at, timed_out_until } = await readMember(client.api, id, client.state.me.get()?.id ?? "");
    const timeout = timed_out_until ? await readOwnTimeout(client.api, id).catch(() => null) : null;
    if (timeout?.until) return { kind: "timeout", until: timeout.until, reason: timeout.reason };
    const { until, joined_after } = await readRaidMode(client.api, id);
    if (!until || !joined_after) return null;
    const known = client.state.lists.get().get(id)?.roles;
    const isSelfAssigned = (held: string) => known?.find((role) => role.id === held)?.self_assignable;
    const isNewcomer = roles.every(isSelfAssigned) && Date.parse(joined_at ?? "") >= Date.parse(joined_after);
    return isNewcomer ? { kind: "raid", until, reason: null } : null;
}

/** A restriction is checked again at its end, since it may have been extended. Returns a function that stops following. */
export function followRestrictions(): () => void {
    const checked = new Map<CommunityId, Community>();
    const timers = new Map<CommunityId, ReturnType<typeof setTimeout>>();
    const check = async (community: Community) => {
        const { id } = community;
        checked.set(id, community);
        const found = await restrictionIn(community).catch(() => null);
        if (checked.get(id) !== community) return;
        clearTimeout(timers.get(id));
        restrictions.set({ ...restrictions.get(), [id]: found });
        if (!found) return;
        const left = Math.max(0, Date.parse(found.until) - client.serverNow());
        timers.set(
            id,
            setTimeout(() => void check(community), Math.min(left + MARGIN_MS, WAIT_MS_MAX)),
        );
    };
    const checkChanged = () => {
        for (const one of client.state.communities.get().values()) if (checked.get(one.id) !== one) void check(one);
    };
    const stop = client.state.communities.subscribe(checkChanged);
    checkChanged();
    return () => {
        stop();
        checked.clear();
        for (const timer of timers.values()) clearTimeout(timer);
        restrictions.set({});
    };
}
