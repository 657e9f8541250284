/** The roles of communities, shared by all views that show them, and who outranks whom. */

import { type CommunityId, listRoles, type Member, type Role, readMember } from "@hubbub/sdk";
import { useEffect } from "react";
import { client, useCommunities, useMe, useValue } from "@/lib/client.ts";
import { createStore } from "@/lib/store.ts";
import { useLoaded } from "@/lib/use-loaded.ts";

/** All members get the same push, so their reads are spread over this time. */
const SPREAD_MS = 2_000;

const known = createStore<Readonly<Record<CommunityId, readonly Role[]>>>({});
const reading = new Map<CommunityId, Promise<Role[]>>();

/** Reads a community's roles. Of overlapping reads, the last one counts. */
export async function readRoles(id: CommunityId): Promise<void> {
    const read = listRoles(client.api, id);
    reading.set(id, read);
    try {
        const roles = await read;
        if (reading.get(id) === read) known.set({ ...known.get(), [id]: roles });
    } finally {
        if (reading.get(id) === read) reading.delete(id);
    }
}

/** After a failure, the next view that opens tries again. */
const refresh = (id: CommunityId) => void readRoles(id).catch(() => {});

/** Keeps the roles that were read up to date. Returns a function that stops and forgets them. */
export function followRoles(): () => void {
    const stop = client.on("push", (push) => {
        if (push.ev !== "community" || !push.roles_changed || !known.get()[push.community]) return;
        setTimeout(() => refresh(push.community), Math.random() * SPREAD_MS);
    });
    return () => {
        stop();
        reading.clear();
        known.set({});
    };
}

/** A community's roles, the highest first. They are read again when the view opens, unless `mayBeOld`. */
export function useRoles(id: CommunityId, mayBeOld = false): readonly Role[] | undefined {
    useEffect(() => {
        if (id && !reading.has(id) && !(mayBeOld && known.get()[id])) refresh(id);
    }, [id, mayBeOld]);
    return useValue(known)[id];
}

export interface Rank {
    /** The position of the person's highest role; infinite for the owner. */
    position: number;
    outranks: (member: Member) => boolean;
    /** The roles that the person's rank allows them to give. */
    lowerRoles: readonly Role[];
}

/** The person's rank. It only decides what is offered; the server checks every action. */
export function useRank(id: CommunityId): Rank {
    const me = useMe()?.id ?? "";
    const community = useCommunities().get(id);
    const roles = useRoles(id, true) ?? [];
    const { value: mine, reload } = useLoaded(id, () => readMember(client.api, id, me));
    useEffect(
        () =>
            client.on("push", (push) => {
                if (push.ev === "community" && push.community === id && push.permissions_changed) void reload();
            }),
        [id, reload],
    );
    const positionOf = (user: string, held: readonly string[] = []) =>
        user === community?.owner
            ? Number.POSITIVE_INFINITY
            : (roles.find((role) => held.includes(role.id))?.position ?? 0);
    const position = positionOf(me, mine?.roles);
    return {
        position,
        // Among members without roles, the server also considers personal rights.
        outranks: ({ user, roles }) => {
            const theirs = positionOf(user.id, roles);
            return user.id !== me && (theirs === 0 || theirs < position);
        },
        lowerRoles: roles.filter((role) => role.id !== id && role.position < position),
    };
}
