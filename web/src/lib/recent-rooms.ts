/** Recently opened rooms, newest first. Used to choose a community's initial room, and by the quick switcher. */

import type { RoomId } from "@hubbub/sdk";
import { load, save } from "./storage.ts";

const KEPT_MAX = 50;

let recent: readonly RoomId[] = load<{ ids: RoomId[] }>("recent-rooms", { ids: [] }).ids;

export const recentRooms = (): readonly RoomId[] => recent;

export function rememberRoom(id: RoomId): void {
    if (recent[0] === id) return;
    recent = [id, ...recent.filter((other) => other !== id)].slice(0, KEPT_MAX);
    save("recent-rooms", { ids: recent });
}
