/**
 * A snapshot of the last screen, read synchronously so that the next visit can show it in the first frame. IndexedDB
 * holds more, but responds a few frames later.
 */

import type { Community, HeldList, Me, RoomEntry, RoomId, TimelineMessage, User } from "@hubbub/sdk";
import { client } from "./client.ts";
import { load, save } from "./storage.ts";

/** Increment this when the format changes. */
export const SNAPSHOT_VERSION = 2;

export interface Snapshot {
    shape: typeof SNAPSHOT_VERSION;
    /** As in the client's `state`. */
    restoredAt: string | undefined;
    me: User | Me;
    communities: Community[];
    rooms: RoomEntry[];
    /** Missing in the snapshots of earlier releases. */
    lists?: [string, HeldList][];
    /** The users shown on that screen. */
    users: User[];
    line: { room: RoomId; messages: readonly TimelineMessage[]; applied: number; moreBefore: boolean } | null;
}

const byId = <T extends { id: string }>(items: readonly T[]) => new Map(items.map((item) => [item.id, item]));

export function restoreSnapshot(): void {
    const snapshot = load<Snapshot | { shape?: never }>("look", {});
    if (snapshot.shape !== SNAPSHOT_VERSION) return;
    const { state, timelines } = client;
    state.restoredAt = snapshot.restoredAt ?? "";
    state.me.set(snapshot.me);
    state.communities.set(byId(snapshot.communities));
    state.rooms.set(byId(snapshot.rooms));
    state.lists.set(new Map(snapshot.lists));
    for (const user of snapshot.users) state.users.set(user.id, user);
    if (snapshot.line) timelines.apply(snapshot.line.room, { type: "kept", ...snapshot.line });
}

export const clearSnapshot = (): void => void save("look", null);
