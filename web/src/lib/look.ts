/**
 * What was on screen when the page was left, as one text that can be read before the first frame: the next visit begins
 * with it. The browser's database, which has more, answers some frames later.
 */

import type { Community, HeldList, Me, RoomEntry, RoomId, TimelineMessage, User } from "@hubbub/sdk";
import { client } from "./client.ts";
import { load, save } from "./storage.ts";

/** Another number for another shape. */
export const SHAPE = 2;

export interface Look {
    shape: typeof SHAPE;
    /** As in the client's `state`. */
    restoredAt: string | undefined;
    me: User | Me;
    communities: Community[];
    rooms: RoomEntry[];
    /** Missing in the looks of earlier releases. */
    lists?: [string, HeldList][];
    /** Those who are seen. */
    users: User[];
    line: { room: RoomId; messages: readonly TimelineMessage[]; applied: number; moreBefore: boolean } | null;
}

const byId = <T extends { id: string }>(items: readonly T[]) => new Map(items.map((item) => [item.id, item]));

export function recallLook(): void {
    const look = load<Look | { shape?: never }>("look", {});
    if (look.shape !== SHAPE) return;
    const { state, timelines } = client;
    state.restoredAt = look.restoredAt ?? "";
    state.me.set(look.me);
    state.communities.set(byId(look.communities));
    state.rooms.set(byId(look.rooms));
    state.lists.set(new Map(look.lists));
    for (const user of look.users) state.users.set(user.id, user);
    if (look.line) timelines.apply(look.line.room, { type: "kept", ...look.line });
}

export const forgetLook = (): void => void save("look", null);
