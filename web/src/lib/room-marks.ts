/** Favourite rooms and rooms marked as unread. `parts/room/sync-marks.ts` keeps them in step with the server. */

import type { RoomId, RoomPreference } from "@hubbub/sdk";
import { load } from "./storage.ts";
import { createStore } from "./store.ts";

export type RoomMarks = Readonly<Record<RoomId, RoomPreference | undefined>>;

/** In `localStorage`: a copy, for the first paint. */
export const MARKS_COPY = "room-marks";

export const roomMarks = createStore<RoomMarks>(load(MARKS_COPY, {}));
