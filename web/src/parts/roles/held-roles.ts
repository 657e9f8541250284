/** Which roles the people on screen hold. Messages do not say, so this is gathered wherever members are read. */

import { type CommunityId, type Member, type RoomId, readMembers, readMemberWindow, type UserId } from "@hubbub/sdk";
import { client } from "@/lib/client.ts";
import { defer } from "@/lib/deferred.ts";
import { createStore } from "@/lib/store.ts";

/** More than the authors of all loaded messages. Beyond it, those who were read longest ago are forgotten. */
export const KEPT_MAX = 2_000;
/** The server's limit for one look-up. */
export const LOOKUP_BATCH_MAX = 100;
/** The pause between two look-ups, however many people start to write. */
const PAUSE_MS = 10_000;

type Held = ReadonlyMap<UserId, readonly string[]>;

export const heldRoles = createStore<Readonly<Record<CommunityId, Held>>>({});

/** Updates the names and colours of these members everywhere on the page. */
export function learnMembers(community: CommunityId, members: readonly Member[]): void {
    client.people.learn(members.map(({ user }) => user));
    const held = new Map(heldRoles.get()[community]);
    for (const { user, roles } of members) {
        held.delete(user.id);
        if (roles?.length) held.set(user.id, roles);
    }
    heldRoles.set({ ...heldRoles.get(), [community]: new Map([...held].slice(-KEPT_MAX)) });
}

/**
 * Reads the top of a room's member list, which has the staff, and then any other authors of the room and its open
 * thread. All requests are deferred. Returns a function that stops this.
 */
export function followAuthors(community: CommunityId, room: RoomId, thread: RoomId | null): () => void {
    const timelines = (thread ? [room, thread] : [room]).map((id) => client.state.timelines.of(id));
    let top: ReadonlySet<UserId> | undefined;
    let requested = new Set<UserId>();
    let isWaiting = false;
    let isStopped = false;
    let timer: ReturnType<typeof setTimeout> | undefined;
    const authors = () => [...new Set(timelines.flatMap((timeline) => timeline.get().messages.map(({ by }) => by)))];
    const unknown = () => authors().filter((user) => !top?.has(user) && !requested.has(user));

    async function read(): Promise<void> {
        if (!top) {
            const { members } = await readMemberWindow(client.api, room, 0);
            top = new Set(members.map(({ user }) => user.id));
            learnMembers(community, members);
        }
        const users = unknown().slice(-LOOKUP_BATCH_MAX);
        if (!users.length) return;
        // Former members are missing from the answer, and must not be asked for again.
        requested = new Set([...requested, ...users].slice(-KEPT_MAX));
        learnMembers(community, await readMembers(client.api, community, users));
    }
    function readLater(): void {
        if (isWaiting || (top && !unknown().length)) return;
        isWaiting = true;
        defer(async () => {
            if (isStopped) return;
            await read().catch(() => {
                // The names stay plain until the room is opened again.
                top ??= new Set();
            });
            timer = setTimeout(
                () => {
                    isWaiting = false;
                    readLater();
                },
                requested.size ? PAUSE_MS : 0,
            );
        });
    }

    const ends = timelines.map((timeline) => timeline.subscribe(readLater));
    readLater();
    return () => {
        isStopped = true;
        clearTimeout(timer);
        for (const end of ends) end();
    };
}
