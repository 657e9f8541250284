/** Opens the search from a shortcut, a room's header or the quick switcher. */

import { navigate } from "wouter/use-browser-location";
import { client } from "@/lib/client.ts";
import { recentRooms } from "@/lib/recent-rooms.ts";
import { createStore } from "@/lib/store.ts";
import { typeAhead } from "@/lib/typed-ahead.ts";
import { inRoom } from "./room-filter.ts";
import { writeFilter } from "./search-text.ts";
import { searchPath, shownIn } from "./search-url.ts";

/** Incremented to request the focus for the search field. */
export const focusRequests = createStore(0);

const openRoom = () => location.pathname.match(/^\/rooms\/([^/]+)/)?.[1];

/** Opens the search beside the open room, or beside the one that was open last. */
export function openSearch(text = ""): void {
    const rooms = client.state.rooms.get();
    const room = openRoom() ?? recentRooms().find((id) => rooms.has(id)) ?? rooms.keys().next().value;
    if (!room) return;
    typeAhead();
    navigate(searchPath(room, text, "relevance", shownIn(location.pathname)));
    focusRequests.set(focusRequests.get() + 1);
}

/**
 * Handles the browser's find shortcut by searching the open room. A second press, in the field, goes to the browser.
 * Returns whether it was handled.
 */
export function takeFind(): boolean {
    const id = openRoom();
    if (!id || document.activeElement?.closest("search")) return false;
    const room = client.state.rooms.get().get(id);
    if (document.querySelector("search")) focusRequests.set(focusRequests.get() + 1);
    else openSearch(room && writeFilter(inRoom(room)));
    return true;
}
