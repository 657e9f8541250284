/** Resolves typed names on the server, so that mentions also work for people who have not been loaded. */

import { applyTextCommand, type RoomId, suggestMentions, type User } from "@hubbub/sdk";
import { client } from "@/lib/client.ts";
import { knownNames, learnRoles } from "./known-names.ts";
import { toSource, unknownNames } from "./names.ts";

/** Names looked up for one message; further ones stay plain text. */
const NAMES_MAX = 50;
/** After this time a message goes out with the names that are known. */
const LOOKUP_TIMEOUT_MS = 8_000;

/** The text with the names of known people and rooms turned into mentions. */
export const withMentions = (text: string, room: RoomId): string => toSource(text, knownNames(room));

/** The text as it is sent: with mentions, and with `/me` or `/shrug` applied. */
export const toMessage = (text: string, room: RoomId): string => applyTextCommand(withMentions(text, room));

/** The first members of the room whose name starts with `query`. Also caches the matching roles. */
export async function findMembers(room: RoomId, query: string, signal: AbortSignal): Promise<User[]> {
    const { users, roles } = await suggestMentions(client.api, room, query, { signal });
    client.people.learn(users);
    learnRoles(room, roles);
    return users;
}

/** Settles when the names in `text` have been looked up, or could not be; null if all are known. */
export function lookUpNames(text: string, room: RoomId): Promise<unknown> | null {
    const names = unknownNames(text, knownNames(room)).slice(0, NAMES_MAX);
    if (!names.length) return null;
    const signal = AbortSignal.timeout(LOOKUP_TIMEOUT_MS);
    // A request may still be waiting for a token, which the signal does not abort.
    const timeout = new Promise((resolve) => signal.addEventListener("abort", resolve));
    return Promise.race([Promise.allSettled(names.map((name) => findMembers(room, name, signal))), timeout]);
}
