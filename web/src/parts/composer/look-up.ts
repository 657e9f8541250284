/** Resolves typed names on the server, so that mentions also work for people who have not been loaded. */

import { listRoomMembers, type RoomId, type User } from "@hubbub/sdk";
import { client } from "@/lib/client.ts";
import { knownNames } from "./known-names.ts";
import { NAME_MIN, toSource, unknownNames } from "./names.ts";

/** Members are listed oldest first, 100 per page, so the exact match may be on a later page. */
const PAGES_MAX = 5;
/** Names looked up for one message; further ones stay plain text. */
const NAMES_MAX = 50;
/** After this time a message goes out with the names that are known. */
const LOOK_UP_MS_MAX = 8_000;

/** The text as it is sent, with the names of known people and rooms turned into mentions. */
export const withMentions = (text: string, room: RoomId): string => toSource(text, knownNames(room));

/** Members of the room whose name begins with `query`. */
export async function findMembers(room: RoomId, query: string, signal: AbortSignal): Promise<User[]> {
    const found: User[] = [];
    let cursor: string | null = null;
    for (let pages = 0; pages < PAGES_MAX; pages++) {
        const page = await listRoomMembers(client.api, room, { ...(query ? { q: query } : {}), cursor }, { signal });
        found.push(...page.items.map(({ user }) => user));
        cursor = page.next;
        if (!cursor || query.length < NAME_MIN || found.some(({ name }) => name === query.toLowerCase())) break;
    }
    client.people.learn(found);
    return found;
}

/** Settles when the names in `text` have been looked up, or could not be; null if all are known. */
export function lookUpNames(text: string, room: RoomId): Promise<unknown> | null {
    const names = unknownNames(text, knownNames(room)).slice(0, NAMES_MAX);
    if (!names.length) return null;
    const signal = AbortSignal.timeout(LOOK_UP_MS_MAX);
    // A request may still be waiting for a token, which the signal does not abort.
    const timeout = new Promise((resolve) => signal.addEventListener("abort", resolve));
    return Promise.race([Promise.allSettled(names.map((name) => findMembers(room, name, signal))), timeout]);
}
