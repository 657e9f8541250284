/** Each room's notification level: every message, mentions and replies, or nothing. The server stores them. */

import type { NotificationLevel as Level, RoomId } from "@hubbub/sdk";
import { client, useValue } from "./client.ts";
import { load } from "./storage.ts";

export type { Level };
export type Levels = Readonly<Record<RoomId, Level>>;

/** In `localStorage`: the levels that earlier releases kept only in the browser, until they are uploaded. */
export const LOCAL_LEVELS = "notification-levels";
/** In `localStorage`: a copy of the server's levels, for the first paint. */
export const LEVELS_COPY = "notification-levels-copy";

const { notificationLevels } = client.state;
notificationLevels.set(load<Levels>(LEVELS_COPY, load(LOCAL_LEVELS, {})));

/** A room's own level, or else the inherited one. */
export function levelOf(id: RoomId, known: Levels = notificationLevels.get()): Level {
    const room = client.state.rooms.get().get(id);
    return known[id] ?? known[room?.parent?.room ?? ""] ?? known[room?.community ?? ""] ?? "mentions";
}

export const useLevels = (): Levels => useValue(notificationLevels);
