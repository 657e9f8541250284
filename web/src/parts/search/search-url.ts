/** URLs of a search. Its results stand beside a room, and stay there while one of them is shown. */

import type { RoomId, Seq } from "@hubbub/sdk";
import { routes } from "@/lib/routes.ts";

export type Sort = "relevance" | "newest";

/** What is shown beside the results: a message of the room, or a reply in one of its threads. */
export interface Shown {
    readonly seq: Seq;
    readonly thread?: RoomId | undefined;
}

export function searchPath(room: RoomId, text: string, sort: Sort = "relevance", shown?: Shown): string {
    const place = ["search", shown?.thread, shown?.seq].filter(Boolean).join("/");
    // As readable as a URL can be.
    const words = encodeURIComponent(text).replaceAll("%20", "+").replaceAll("%3A", ":");
    const asked = [text && `q=${words}`, sort === "newest" && "sort=newest"].filter(Boolean).join("&");
    return routes.pane(room, place) + (asked && `?${asked}`);
}

export function readSearch(search: string): { text: string; sort: Sort } {
    const asked = new URLSearchParams(search);
    return { text: asked.get("q") ?? "", sort: asked.get("sort") === "newest" ? "newest" : "relevance" };
}

/** The message that a URL names, which stays while something else is searched for. */
export function shownIn(path: string): Shown | undefined {
    const [, thread, seq] = path.match(/^\/rooms\/[^/]+(?:\/search(?:\/([^/]+))?)?\/(\d+)$/) ?? [];
    return seq ? { seq: Number(seq), thread } : undefined;
}

/** Where closing the results leads: what is shown stays. */
export const withoutSearch = (path: string): string =>
    path.replace(/\/search\/([^/]+)\/(\d+)$/, "/thread/$1/$2").replace(/\/search(?=\/|$)/, "");
