/** Search URLs. The results are a pane beside a room, which stays open while a result is shown. */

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
    // Keep the URL readable by encoding as little as possible.
    const words = encodeURIComponent(text).replaceAll("%20", "+").replaceAll("%3A", ":");
    const params = [text && `q=${words}`, sort === "newest" && "sort=newest"].filter(Boolean).join("&");
    return routes.pane(room, place) + (params && `?${params}`);
}

export function readSearch(search: string): { text: string; sort: Sort } {
    const params = new URLSearchParams(search);
    return { text: params.get("q") ?? "", sort: params.get("sort") === "newest" ? "newest" : "relevance" };
}

/** The message that a URL names, which stays while something else is searched for. */
export function shownIn(path: string): Shown | undefined {
    const [, thread, seq] = path.match(/^\/rooms\/[^/]+(?:\/search(?:\/([^/]+))?)?\/(\d+)$/) ?? [];
    return seq ? { seq: Number(seq), thread } : undefined;
}

/** The URL after closing the results, which keeps the open message. */
export const withoutSearch = (path: string): string =>
    path.replace(/\/search\/([^/]+)\/(\d+)$/, "/thread/$1/$2").replace(/\/search(?=\/|$)/, "");
