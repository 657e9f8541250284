import type { Status, User } from "@hubbub/sdk";
import { expect, test } from "vitest";
import { longRows, type MemberRow, namesakesOf, ROWS_MAX, rowsOf, shortRows } from "./member-groups.ts";

const user = (display: string): User => ({
    id: display,
    name: display.toLowerCase(),
    display,
    avatar: null,
    created_at: "2026-01-01T00:00:00.000Z",
});
const users = [user("Yuki"), user("Ana"), user("Sol")];
const statuses: Record<string, Status> = { Yuki: "dnd", Sol: "offline" };
const presenceOf = (id: string) => {
    const status = statuses[id];
    return status ? { user: id, status } : null;
};
const wordsOf = (rows: MemberRow[]) =>
    rows.map((row) =>
        row.kind === "member"
            ? row.user.display
            : row.kind === "gap"
              ? "…"
              : `${row.kind === "role" ? row.role : row.name} ${row.count}`,
    );

test("online members come first, sorted by name", () => {
    expect(wordsOf(rowsOf(users, "", presenceOf))).toEqual(["online 1", "Yuki", "offline 2", "Ana", "Sol"]);
});

test("search leaves out groups without a match", () => {
    expect(wordsOf(rowsOf(users, "an", presenceOf))).toEqual(["offline 1", "Ana"]);
    expect(rowsOf(users, "nobody", presenceOf)).toEqual([]);
});

test("duplicate names are detected", () => {
    expect([...namesakesOf([...users, { ...user("Ana"), id: "another" }])]).toEqual(["Ana"]);
});

test("short list has its roles first, then the others by presence", () => {
    const groups = [
        { role: "crew", count: 2 },
        { role: null, count: 1 },
    ];
    expect(wordsOf(shortRows({ total: 3, groups, users: new Map(users.entries()) }, presenceOf))).toEqual([
        "crew 2",
        "Yuki",
        "Ana",
        "offline 1",
        "Sol",
    ]);
});

test("long list has placeholders and a bounded row count", () => {
    const groups = [
        { role: "crew", count: 1 },
        { role: null, count: 999_999 },
    ];
    const rows = longRows({ total: 1_000_000, groups, users: new Map(users.entries()) });
    expect(wordsOf(rows.slice(0, 6))).toEqual(["crew 1", "Yuki", "null 999999", "Ana", "Sol", "…"]);
    expect(rows).toHaveLength(ROWS_MAX);
});
