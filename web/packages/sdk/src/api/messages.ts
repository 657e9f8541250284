/** Message endpoints: edit history, pins, reactions, polls, forwards and moves. */

import type { Api, CallOptions } from "../api.ts";
import type {
    Edit,
    History,
    Message,
    MovedMessage,
    MoveMessages,
    Moves,
    NewPoll,
    Page,
    RoomId,
    Seq,
    User,
} from "../types.ts";
import { query } from "./query.ts";

const pathOf = (room: RoomId, seq: Seq) => `/v1/rooms/${room}/messages/${seq}`;

export const readMessage = (api: Api, room: RoomId, seq: Seq): Promise<Message> => api.call("GET", pathOf(room, seq));

/** A message's edit history, oldest first. */
export const listEdits = (api: Api, room: RoomId, seq: Seq): Promise<Edit[]> => api.list(`${pathOf(room, seq)}/edits`);

/** The pinned messages of a room; at most 100. */
export const listPins = (api: Api, room: RoomId): Promise<Message[]> => api.list(`/v1/rooms/${room}/pins`);

/** A page of the people who reacted with `emoji`. */
export const listReacted = (
    api: Api,
    room: RoomId,
    seq: Seq,
    emoji: string,
    cursor?: string | null,
): Promise<Page<User>> => api.page(`${pathOf(room, seq)}/reactions/${encodeURIComponent(emoji)}`, cursor ?? "");

/** The messages around a seq, or the newest ones if none is given. */
export const readHistory = (
    api: Api,
    room: RoomId,
    window: { before?: Seq; after?: Seq; around?: Seq; limit?: number } = {},
    options?: CallOptions,
): Promise<History> => api.call("GET", `/v1/rooms/${room}/messages${query(window)}`, undefined, options);

/** Sends a poll. Another call with the same `key` returns the same message. */
export const createPoll = (api: Api, room: RoomId, key: string, text: string, poll: NewPoll): Promise<Message> =>
    api.call("POST", `/v1/rooms/${room}/messages`, { text, poll }, { headers: { "Idempotency-Key": key } });

/** Replaces the user's vote. An empty list withdraws it. */
export const vote = (api: Api, room: RoomId, seq: Seq, answers: readonly number[]): Promise<null> =>
    api.call("PUT", `${pathOf(room, seq)}/vote`, { answers });

export const closePoll = (api: Api, room: RoomId, seq: Seq): Promise<null> =>
    api.call("POST", `${pathOf(room, seq)}/close-poll`);

/** Sends a copy of a message to `to`, once for each `key`. */
export const forwardMessage = (
    api: Api,
    { room, seq }: Pick<Message, "room" | "seq">,
    to: RoomId,
    key: string,
): Promise<Message> =>
    api.call("POST", `/v1/rooms/${to}/forwards`, { room, seq }, { headers: { "Idempotency-Key": key } });

/** The first people who chose an answer, given by its position from 0. */
export const readVoters = (api: Api, room: RoomId, seq: Seq, answer: number): Promise<Page<User>> =>
    api.call("GET", `${pathOf(room, seq)}/votes/${answer}?limit=100`);

/** How many messages one call can move or delete. */
export const BULK_MESSAGES_MAX = 100;

export const deleteMessages = (api: Api, room: RoomId, seqs: readonly Seq[], reason?: string): Promise<null> =>
    api.call("POST", `/v1/rooms/${room}/deletions`, { seqs, ...(reason && { reason }) });

/** Safe to repeat. Unless `confirm` is set, it may be refused with `wider_audience` or `would_expire`. */
export const moveMessages = (api: Api, room: RoomId, move: MoveMessages): Promise<Moves> =>
    api.call("POST", `/v1/rooms/${room}/moves`, move);

/** Each move that is followed costs a request. */
const MOVES_FOLLOWED_MAX = 20;

/** Reads a message where it is now. After 20 moves it gives up, and the result still has `moved_to`. */
export async function locateMessage(api: Api, { room, seq }: MovedMessage): Promise<Message> {
    let message = await readMessage(api, room, seq);
    for (let moves = 0; message.moved_to && moves < MOVES_FOLLOWED_MAX; moves++) {
        message = await readMessage(api, message.moved_to.room, message.moved_to.seq);
    }
    return message;
}
