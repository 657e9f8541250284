/** The one client of the page, and how views watch what it knows. */

import {
    backgroundTimers,
    Client,
    type Readable,
    type RoomEntry,
    type RoomId,
    type Timeline,
    type User,
    type UserId,
} from "@hubbub/sdk";
import { useEffect, useSyncExternalStore } from "react";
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

/** Whether the room of the URL is kept in the text that snapshot.ts reads at once. */
function hasSnapshot(): boolean {
    const { line } = load<{ line: { room: RoomId } | null }>("look", { line: null });
    return !!line && location.pathname === `/rooms/${line.room}`;
}

/** Then the browser's database has nothing yet. */
function isFirstVisit(): boolean {
    return !load<{ ids: RoomId[] }>("recent-rooms", { ids: [] }).ids.length;
}

/** A page that is not shown draws no frames, and is told all the same. */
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

/** Somebody's account; looked up once it is shown. */
export function useUser(id: UserId): User | null {
    useEffect(() => client.people.need(id), [id]);
    return useValue(client.state.users.of(id));
}

/** Somebody's presence, followed for as long as it is shown. */
export function usePresence(id: UserId) {
    useEffect(() => client.people.watch(id), [id]);
    return useValue(client.state.presence.of(id));
}
