/** Lists of threads, following them, and the posts of forums. */

import type { Api } from "../api.ts";
import type { CreatePost, ListedThread, Page, RoomId } from "../types.ts";
import { query } from "./query.ts";

export interface ThreadFilter {
    archived?: boolean;
    tag?: string;
    solved?: boolean;
}

/** A page of a room's threads, the one with the latest message first. */
export const listThreads = (
    api: Api,
    room: RoomId,
    { archived, tag, solved }: ThreadFilter = {},
    cursor = "",
): Promise<Page<ListedThread>> =>
    api.page(
        `/v1/rooms/${room}/threads${query({ archived: archived?.toString(), tag, solved: solved?.toString() })}`,
        cursor,
    );

/** The same for the threads that the person follows. */
export const listFollowedThreads = (api: Api, cursor = ""): Promise<Page<ListedThread>> =>
    api.page("/v1/users/@me/threads", cursor);

export const readFollowing = (api: Api, thread: RoomId): Promise<{ following: boolean }> =>
    api.call("GET", `/v1/rooms/${thread}/follow`);

export const followThread = (api: Api, thread: RoomId, on = true): Promise<null> =>
    api.call(on ? "PUT" : "DELETE", `/v1/rooms/${thread}/follow`);

/** Starts a post in a forum. Another call with the same `key` returns the same post. */
export const createPost = (api: Api, forum: RoomId, key: string, post: CreatePost): Promise<{ room: RoomId }> =>
    api.call("POST", `/v1/rooms/${forum}/posts`, post, { headers: { "Idempotency-Key": key } });
