/** The people who can see a room: read in windows as they are shown, and kept up to date meanwhile. */

import {
    listRoomMembers,
    type Member,
    type MemberGroup,
    type MemberWindow,
    type RoomId,
    readMemberWindow,
    type User,
} from "@hubbub/sdk";
import { useEffect, useRef, useState } from "react";
import { client, communityAt, nameAt } from "@/lib/client.ts";
import { useReload } from "@/lib/on-change.ts";
import { useRoomMetadata } from "@/lib/room-metadata.ts";
import { type Loaded, useLoaded } from "@/lib/use-loaded.ts";
import { learnMembers } from "@/parts/roles/held-roles.ts";
import { changesRanks } from "@/parts/roles/use-roles.ts";

const WINDOW = 100;
/** A list up to this long is read whole, and everybody's presence is followed; in a longer one, that of the rows on screen. */
export const SHORT_MAX = 180;
/** A change of one member's roles is pushed only to that member, so the list is also read again after this time. */
const RELOAD_MS = 30_000;

export interface Members {
    readonly total: number;
    readonly groups: readonly MemberGroup[];
    /** By position in the list; those outside the windows that were read are missing. */
    readonly users: ReadonlyMap<number, User>;
    /** The roles and marks of `users`, by id. */
    readonly details?: ReadonlyMap<string, Member>;
}

/** `display` is what the person is called in the room. A search also matches the display name of their account. */
export type ListedUser = User & { readonly accountDisplay?: string };

const named = (user: User, room: RoomId): ListedUser => ({
    ...user,
    display: nameAt(user, room),
    accountDisplay: user.display,
});

async function read(room: RoomId, near: number): Promise<Members> {
    const [users, from] = [new Map<number, User>(), Math.max(0, near - 1) * WINDOW];
    const details = new Map<string, Member>();
    let window: MemberWindow;
    let start = from;
    do {
        window = await readMemberWindow(client.api, room, start);
        window.members.forEach(({ user }, at) => void users.set(start + at, named(user, room)));
        for (const member of window.members) details.set(member.user.id, member);
        start += WINDOW;
    } while (start < Math.min(window.total, (near + 2) * WINDOW));
    learnMembers(communityAt(room), [...details.values()]);
    if (window.total <= SHORT_MAX) await client.people.glance([...users.values()].map(({ id }) => id));
    return { total: window.total, groups: window.groups, users, details };
}

/** Call `show` with the position that is on screen. */
export function useMembers(room: RoomId): Loaded<Members> & { show: (position: number) => void } {
    const near = useRef(0);
    const members = useLoaded(room, () => read(room, near.current), RELOAD_MS);
    const community = useRoomMetadata(room)?.community;
    useReload((push) => (push.ev === "members" && push.room === room) || changesRanks(push, community), members.reload);
    useEffect(() => client.people.watchList(room), [room]);
    const { value } = members;
    const watched = value && value.total <= SHORT_MAX ? [...value.users.values()].map(({ id }) => id).join() : "";
    useEffect(() => {
        const ends = watched
            .split(",")
            .filter(Boolean)
            .map((user) => client.people.watch(user));
        return () => ends.forEach((end) => void end());
    }, [watched]);
    const show = (position: number) => {
        if (Math.floor(position / WINDOW) === near.current) return;
        near.current = Math.floor(position / WINDOW);
        void members.reload();
    };
    return { ...members, show };
}

/** Searches a long list on the server, by name prefix. */
export function useFoundMembers(room: RoomId, query: string, isNeeded: boolean): readonly User[] | null {
    const [found, setFound] = useState<readonly User[] | null>(null);
    const word = query.trim();
    useEffect(() => {
        if (!isNeeded || !word) return setFound(null);
        const gone = new AbortController();
        const timer = setTimeout(() => {
            listRoomMembers(client.api, room, { q: word }, { signal: gone.signal }).then(
                ({ items }) => setFound(items.map(({ user }) => named(user, room))),
                () => {
                    // Members that are already loaded are still searched.
                },
            );
        }, 150);
        return () => {
            clearTimeout(timer);
            gone.abort();
        };
    }, [isNeeded, room, word]);
    return found;
}
