/** Groups and sorts the member list. Pure. */

import type { Presence, User } from "@hubbub/sdk";
import type { ListedUser, Members } from "./use-members.ts";

export type MemberRow =
    | { readonly kind: "heading"; readonly name: "online" | "offline"; readonly count: number }
    | { readonly kind: "role"; readonly role: string | null; readonly count: number }
    | { readonly kind: "member"; readonly user: User }
    /** A member of a long list who has not been read yet. */
    | { readonly kind: "gap" };

type PresenceOf = (user: string) => Presence | null | undefined;

/** Shared, because sorting a thousand names takes ten thousand comparisons. */
const byName = new Intl.Collator();

const isThere = (presence: Presence | null | undefined) => !!presence && presence.status !== "offline";

/** Online members first, each group sorted by name. */
export function rowsOf(users: readonly ListedUser[], query: string, presenceOf: PresenceOf): MemberRow[] {
    const word = query.trim().toLocaleLowerCase();
    const found = users
        .filter(
            ({ name, display, accountDisplay = "" }) =>
                name.startsWith(word) ||
                [display, accountDisplay].some((one) => one.toLocaleLowerCase().includes(word)),
        )
        .sort((one, other) => byName.compare(one.display, other.display));
    return [
        ...group(
            "online",
            found.filter(({ id }) => isThere(presenceOf(id))),
        ),
        ...group(
            "offline",
            found.filter(({ id }) => !isThere(presenceOf(id))),
        ),
    ];
}

function group(name: "online" | "offline", users: readonly User[]): MemberRow[] {
    if (!users.length) return [];
    return [
        { kind: "heading", name, count: users.length },
        ...users.map((user) => ({ kind: "member", user }) as const),
    ];
}

/** The most rows in a long list. Further members can be found by search. */
export const ROWS_MAX = 5_000;

/** A short list: each separate role by name, then the others as in `rowsOf`. */
export function shortRows({ groups, users }: Members, presenceOf: PresenceOf): MemberRow[] {
    const all = [...users.values()];
    return groups.flatMap(({ role, count }): MemberRow[] => {
        const rows = rowsOf(all.splice(0, count), "", presenceOf);
        return role ? [{ kind: "role", role, count }, ...rows.filter(({ kind }) => kind === "member")] : rows;
    });
}

/** A long list, in the server's order. */
export function longRows({ groups, users }: Members): MemberRow[] {
    const rows: MemberRow[] = [];
    let position = 0;
    for (const { role, count } of groups) {
        if (rows.length < ROWS_MAX) rows.push({ kind: "role", role, count });
        for (let left = count; left > 0 && rows.length < ROWS_MAX; left--) {
            const user = users.get(position++);
            rows.push(user ? { kind: "member", user } : { kind: "gap" });
        }
    }
    return rows;
}

/** Names that several people have. */
export function namesakesOf(users: readonly User[]): ReadonlySet<string> {
    const seen = new Set<string>();
    return new Set(users.map(({ display }) => display).filter((name) => seen.has(name) || !seen.add(name)));
}
