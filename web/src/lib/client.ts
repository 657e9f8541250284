/** The page's client instance, and hooks that subscribe to its state. */

import {
    backgroundTimers,
    Client,
    type CommunityId,
    type Readable,
    type RoomEntry,
    type RoomId,
    type Timeline,
    type User,
    type UserId,
} from "@hubbub/sdk";
import { createContext, useContext, useEffect, useSyncExternalStore } from "react";
import { deviceName } from "./device.ts";
import { fetchPrefetched } from "./prefetched.ts";
import { isReadable } from "./soon.ts";
import { load } from "./storage.ts";

const timers = backgroundTimers();

export const client = new Client({
    device: deviceName(navigator.userAgent),
    fetch: fetchPrefetched,
    schedule: nextFrame,
    restAfter: isReadable,
    defer: () =>
        isReadable
            .then(() => import("./deferred.ts"))
            .then(({ deferred }) => deferred())
            .catch(() => {}),
    storage: "browser",
    ...(hasSnapshot() || isFirstVisit() ? { storageAfter: isReadable } : {}),
    timers,
});

/** Whether the snapshot (snapshot.ts) contains the URL's room. */
function hasSnapshot(): boolean {
    const { line } = load<{ line: { room: RoomId } | null }>("look", { line: null });
    return !!line && location.pathname === `/rooms/${line.room}`;
}

/** On a first visit, IndexedDB is still empty. */
function isFirstVisit(): boolean {
    return !load<{ ids: RoomId[] }>("recent-rooms", { ids: [] }).ids.length;
}

/** A hidden page gets no animation frames, but must still be notified. */
function nextFrame(flush: () => void): void {
    if (document.visibilityState === "visible") requestAnimationFrame(flush);
    else timers.set(flush, 250);
}

export function useValue<T>(value: Readable<T>): T {
    return useSyncExternalStore(value.subscribe, value.get);
}

export const useMe = () => useValue(client.state.me);
export const useConnection = () => useValue(client.state.connection);
export const useRooms = () => useValue(client.state.rooms);
export const useCommunities = () => useValue(client.state.communities);
export const useRoom = (id: RoomId): RoomEntry | undefined => useRooms().get(id);
export const useTimeline = (room: RoomId): Timeline => useValue(client.state.timelines.of(room));
export const useAccess = (room: RoomId) => useValue(client.state.access.of(room));

/** The room in which a text was written, where that is not the open room. */
export const SourceRoom = createContext<RoomId | null>(null);

/** A room or a community; if none is given, the one in the URL. */
export type Place = RoomId | CommunityId | null | undefined;

/** The community of a place. For a conversation or an unknown room, the result matches no community. */
export function communityAt(place?: Place): CommunityId {
    const id = place ?? location.pathname.split("/")[2] ?? "";
    const room = client.state.rooms.get().get(id);
    return room?.community ?? (room?.parent ? communityAt(room.parent.room) : id);
}

/** What a person is called in a place: their nickname in its community, or else their display name. */
export const nameAt = <U extends User | null | undefined>(user: U, place?: Place) =>
    (user?.nicknames?.[communityAt(place)] ?? user?.display) as U extends User ? string : undefined;

/** Somebody's account, looked up once it is shown. `display` is their name in `place`, by default the `SourceRoom`. */
export function useUser(id: UserId, place?: Place): User | null {
    useEffect(() => client.people.need(id), [id]);
    const user = useValue(client.state.users.of(id));
    const source = useContext(SourceRoom);
    // Messages can arrive before the room list says which community they are in.
    const display = useSyncExternalStore(client.state.rooms.subscribe, () => nameAt(user, place ?? source));
    return user && display && display !== user.display ? { ...user, display } : user;
}

/** Somebody's presence, followed for as long as it is shown. */
export function usePresence(id: UserId) {
    useEffect(() => client.people.watch(id), [id]);
    return useValue(client.state.presence.of(id));
}
