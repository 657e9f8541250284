import type { RoomEntry } from "@hubbub/sdk";
import { expect, test } from "vitest";
import { noteHeads, sortDirect } from "./direct-order.ts";
import { newsOf } from "./news.ts";
import { groupRooms } from "./room-groups.ts";

const room = (id: string, fields: Partial<RoomEntry> = {}): RoomEntry => ({
    id,
    community: "c",
    kind: "text",
    name: id,
    topic: "",
    private: false,
    category: null,
    position: 0,
    slowModeS: 0,
    archived: false,
    published: false,
    parent: null,
    people: [],
    head: 5,
    read: 5,
    mentions: 0,
    ...fields,
});

test("categories sort by first room, after uncategorised rooms", () => {
    const rooms = [
        room("late", { category: "B", position: 3 }),
        room("early", { category: "A", position: 4 }),
        room("first", { category: "B", position: 1 }),
        room("plain", { position: 9 }),
        room("old", { archived: true }),
        room("elsewhere", { community: "d" }),
    ];
    const groups = groupRooms(rooms, "c");
    expect(groups.map(({ name, rooms: members }) => [name, ...members.map(({ id }) => id)])).toEqual([
        ["", "plain"],
        ["B", "first", "late"],
        ["A", "early"],
    ]);
});

test("muted room reports only mentions", () => {
    const rooms = [room("loud", { read: 4 }), room("muted", { community: "d", read: 1, mentions: 2 })];
    const news = newsOf(rooms, { muted: "none" });
    expect(news.get("c")).toEqual({ mentions: 0, isUnread: true });
    expect(news.get("d")).toEqual({ mentions: 2, isUnread: false });
});

test("conversations sort by latest activity", () => {
    const direct = (id: string, head: number) => room(id, { community: null, kind: "dm", head });
    const first = noteHeads({}, [direct("1", 5), direct("2", 5)], 100);
    expect(sortDirect([direct("1", 5), direct("2", 5)], first).map(({ id }) => id)).toEqual(["2", "1"]);
    const grown = noteHeads(first, [direct("1", 6), direct("2", 5)], 200);
    expect(sortDirect([direct("1", 6), direct("2", 5)], grown).map(({ id }) => id)).toEqual(["1", "2"]);
    expect(noteHeads(grown, [direct("1", 6)], 300)).toBe(grown);
});
