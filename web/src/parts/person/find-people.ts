/** Looks members up by the beginning of any word of their names. */

import { type CommunityId, listMembers, type User } from "@hubbub/sdk";
import { client } from "@/lib/client.ts";

export interface Person extends User {
    /** An author of an imported archive, who cannot sign in. */
    readonly isImported: boolean;
}

export interface FoundPeople {
    /** The best match first. */
    readonly people: readonly Person[];
    /** Whether every community answered. */
    readonly isComplete: boolean;
}

/** Normalises a typed name for lookup: "@ana " becomes "ana". */
export const nameIn = (typed: string): string => typed.trim().replace(/^@/, "");

const plain = (name: string) => name.normalize("NFKD").replace(/\p{M}/gu, "").toUpperCase();

function beginsWordOf(name: string, word: string): boolean {
    for (let at = name.indexOf(word); at >= 0; at = name.indexOf(word, at + 1)) {
        // In scripts without capitals, words are often written without spaces.
        if (!/[\p{Lu}\p{N}]/u.test(name[at - 1] ?? "")) return true;
    }
    return false;
}

/** Whether the server would find this person for `word`, so that an earlier answer may still be shown. */
export const isFoundBy = (word: string, { name, display, nicknames = {} }: User): boolean =>
    plain(word)
        .split(/\s+/)
        .every((part) => [name, display, ...Object.values(nicknames)].some((one) => beginsWordOf(plain(one), part)));

/** People who can answer come before imported authors, and an exact name before a longer one. */
export function byMatch(word: string): (one: Person, other: Person) => number {
    const normalised = word.toLowerCase();
    const rank = ({ name, display, nicknames = {}, isImported }: Person) =>
        (isImported ? 3 : 0) +
        (name === normalised
            ? 0
            : [display, ...Object.values(nicknames)].some((one) => one.toLowerCase() === normalised)
              ? 1
              : 2);
    return (one, other) => rank(one) - rank(other) || one.display.localeCompare(other.display);
}

export async function findPeople(
    communities: readonly CommunityId[],
    word: string,
    signal: AbortSignal,
): Promise<FoundPeople> {
    const pages = await Promise.allSettled(
        communities.map((id) => listMembers(client.api, id, { q: word }, { signal })),
    );
    const members = pages.flatMap((page) => (page.status === "fulfilled" ? page.value.items : []));
    const people = new Map(members.map(({ user, imported }) => [user.id, { ...user, isImported: imported === true }]));
    return {
        people: [...people.values()].sort(byMatch(word)),
        isComplete: pages.every(({ status }) => status === "fulfilled"),
    };
}
