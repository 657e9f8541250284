import type { TimelineMessage } from "@hubbub/sdk";
import { describe, expect, it } from "vitest";
import { countAfter, entriesOf, firstUnread, isContinued } from "./entries.ts";

const row = (seq: number, more = {}) =>
    ({ seq, by: "ana", ts: "2026-12-01T10:00:00.000Z", reply_to: null, ...more }) as TimelineMessage;

describe("message grouping", () => {
    const first = row(1);
    it("joins one author's messages within seven minutes", () => {
        expect(isContinued(first, row(2, { ts: "2026-12-01T10:06:59.000Z" }), "me")).toBe(true);
        expect(isContinued(first, row(2, { ts: "2026-12-01T10:07:00.000Z" }), "me")).toBe(false);
        expect(isContinued(first, row(2, { by: "yuki" }), "me")).toBe(false);
    });
    it("splits at an imported message with another date", () => {
        const imported = (ts: string) => row(2, { imported: { id: "a", ts } });
        expect(isContinued(first, imported("2020-04-20T10:00:00.123456789Z"), "me")).toBe(false);
        expect(isContinued(row(1, { ts: "2026-12-01T10:30:00.000Z" }), imported(first.ts), "me")).toBe(false);
    });
    it("splits at a reply", () => {
        expect(isContinued(first, row(2, { reply_to: 1 }), "me")).toBe(false);
    });
});

it("deleted message keeps its row only for the replies of its thread", () => {
    const deleted = (seq: number, replies?: number) => row(seq, { deleted: true, thread: replies && { replies } });
    const messages = [row(1), deleted(2), deleted(3, 0), deleted(4, 2)];
    expect(entriesOf({ messages, outgoing: [] }).map(({ seq }) => seq)).toEqual([1, 4]);
});

it("deleted, imported and own messages are not new", () => {
    const messages = [row(1), row(2, { deleted: true }), row(3, { imported: {} }), row(4, { by: "me" }), row(5)];
    expect(firstUnread(messages, 1, "me")).toBe(4);
    expect(countAfter(messages, 1, "me")).toBe(1);
});

it("moved message is not new and starts a group", () => {
    const moved = (seq: number) => row(seq, { moved: { room: "old", ts: row(1).ts } });
    expect(firstUnread([moved(2)], 1, "me")).toBe(-1);
    expect([isContinued(row(1), moved(2), "me"), isContinued(moved(2), moved(3), "me")]).toEqual([false, true]);
});
