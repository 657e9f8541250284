/** Lists of threads, following them, and the posts of forums. */

import type { Api, CallOptions } from "../api.ts";
import { Refusal } from "../refusal.ts";
import type { CreatePost, ListedThread, MoveMessages, Page, Room, RoomId, Seq } from "../types.ts";
import { moveMessages } from "./messages.ts";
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

/** Up to five posts of a forum that resemble `title`, the closest first. */
export const listSimilarPosts = (
    api: Api,
    forum: RoomId,
    title: string,
    options?: CallOptions,
): Promise<Page<ListedThread>> =>
    api.call("GET", `/v1/rooms/${forum}/similar-posts${query({ title })}`, undefined, options);

/** Accepts a reply as the answer to a post, which marks it as solved. `null` undoes both. */
export const acceptAnswer = (api: Api, post: RoomId, answer: Seq | null): Promise<Room> =>
    api.call("PATCH", `/v1/rooms/${post}`, { answer });

/**
 * Turns messages into a new thread of the room `to`, which may be their own. The oldest one starts the thread, and the
 * others become its replies. If a step fails, the same call completes the move. If the first message already has a
 * thread, the others join that one, and `title` is not used.
 */
export async function moveToNewThread(
    api: Api,
    room: RoomId,
    { seqs, to, confirm }: MoveMessages,
    title?: string,
): Promise<{ room: RoomId }> {
    const [first, ...replies] = [...new Set(seqs)].sort((one, other) => one - other);
    const root =
        first && to !== room
            ? (await moveMessages(api, room, { seqs: [first], to, confirm })).moved[0]
            : { room, seq: first };
    if (!root?.seq) {
        throw new Refusal({ code: "bad_request", field: "seqs", message: "Choose a message that still exists." });
    }
    const path = `/v1/rooms/${root.room}/messages/${root.seq}/thread`;
    const thread = await api.call<{ room: RoomId }>("POST", path, title ? { title } : {});
    if (replies.length) await moveMessages(api, room, { seqs: replies, to: thread.room, confirm });
    return thread;
}
