import type { RoomEntry, TimelineMessage } from "@hubbub/sdk";
import { describe, expect, test, vi } from "vitest";
import { headAt, shownOf } from "./shown-messages.ts";
import { type Item, Stream } from "./stream.ts";
import { byUrgency, lastRead, unreadRooms } from "./unread-rooms.ts";

describe("unread stream", () => {
    function streamOf(rooms: string) {
        const marker = { read: vi.fn(), unread: vi.fn() };
        const stream = new Stream(marker);
        const update = (ids: string) => stream.update([...ids].map((room) => ({ room, after: 3 })));
        update(rooms);
        /** The rooms in order, with the current one in upper case. */
        const shown = () => {
            const { items, current } = stream.state.get();
            return items.map((item) => (item === current ? item.room.toUpperCase() : item.room)).join("");
        };
        return { stream, marker, update, shown, first: stream.state.get().current as Item };
    }

    test("each command marks the next room up to its last rendered message", () => {
        const { stream, marker, shown, first } = streamOf("abc");
        stream.seen.set(first, 7);
        stream.markRead();
        stream.markRead();
        expect(marker.read.mock.calls.map(([{ room }, seen]) => `${room} ${seen}`)).toEqual(["a 7", "b undefined"]);
        expect(shown()).toBe("C");
    });

    test("extra key press does not mark a skipped room", () => {
        const { stream, shown } = streamOf("ab");
        stream.skip(1);
        stream.markRead();
        stream.markRead();
        expect(shown()).toBe("a");
        stream.skip(-1);
        expect(shown()).toBe("A");
    });

    test("new rooms join at the end, and rooms read elsewhere leave", () => {
        const { update, shown } = streamOf("abc");
        update("dcb");
        expect(shown()).toBe("Bcd");
    });

    test("room stays while the reader replies in it", () => {
        const { stream, update, shown, first } = streamOf("ab");
        stream.reply(first);
        update("b");
        expect(shown()).toBe("Ab");
    });

    test("undo restores the order, even of a room that was re-added", () => {
        const { stream, marker, update, shown } = streamOf("abc");
        stream.skip(1);
        stream.markRead();
        update("abc");
        stream.markAllRead();
        stream.undo();
        expect(shown()).toBe("Acb");
        stream.undo();
        expect(shown()).toBe("aBc");
        expect(marker.unread.mock.lastCall?.[0]).toMatchObject({ room: "b", after: 3 });
    });
});

describe("unread rooms", () => {
    const room = (id: string, fields: Partial<RoomEntry> = {}) =>
        ({ id, community: "c", kind: "text", position: 0, head: 9, read: 5, mentions: 0, ...fields }) as RoomEntry;
    const marks = {
        marked: { room: "marked", favourite: false, unread_from: 4 },
        starred: { room: "starred", favourite: true, unread_from: null },
    };
    const ids = (rooms: RoomEntry[]) => rooms.map(({ id }) => id);

    test("requests and muted rooms without mentions are left out; marked rooms are not", () => {
        const marked = room("marked", { read: 9 });
        const rooms = [
            room("read", { read: 9 }),
            room("muted"),
            room("named", { mentions: 1 }),
            room("asks", { request: "open", mentions: 1 }),
            marked,
        ];
        expect(ids(unreadRooms(rooms, { muted: "none", named: "none" }, marks))).toEqual(["named", "marked"]);
        expect(lastRead(marked, marks)).toBe(3);
    });

    test("rooms that address the user sort first", () => {
        const rooms = [
            room("plain"),
            room("starred"),
            room("thread", { parent: { room: "plain", seq: 1 } }),
            room("direct", { kind: "dm" }),
            room("replied"),
            room("named", { mentions: 1 }),
        ];
        expect(ids(byUrgency(rooms, marks, new Set(["replied"])))).toEqual(ids(rooms).reverse());
    });
});

describe("room's messages", () => {
    const message = (seq: number) => ({ seq, ts: new Date(seq * 1_000).toISOString() }) as TimelineMessage;
    const messages = [5, 6, 7, 8, 9].map(message);

    test("earlier ones are folded except for mentions, and later ones are only counted", () => {
        expect(
            shownOf({ messages, moreBefore: true }, { after: 1, until: 8, limit: 2 }, [8, 5, 2].map(message)),
        ).toMatchObject({
            mentions: [{ seq: 2 }, { seq: 5 }],
            hasEarlier: true,
            newest: [{ seq: 7 }, { seq: 8 }],
            newer: 1,
        });
    });

    test("unread messages before the loaded page are offered", () => {
        const hasEarlier = (after: number) =>
            shownOf({ messages, moreBefore: true }, { after, until: 9, limit: 20 }, []).hasEarlier;
        expect([hasEarlier(3), hasEarlier(4)]).toEqual([true, false]);
    });

    test("end at a past time excludes later messages", () => {
        expect([4_000, 7_500, 9_000].map((time) => headAt({ head: 11, messages }, time))).toEqual([0, 7, 11]);
    });
});
