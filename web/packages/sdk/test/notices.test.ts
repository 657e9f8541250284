import { expect, test } from "vitest";
import type { Api } from "../src/api.ts";
import { Notices } from "../src/notices.ts";
import { emptyTimeline, reduceTimeline, type Timeline } from "../src/timeline.ts";
import type { RoomEvent } from "../src/types.ts";

const ROOM = "r";
const at = (seq: number, type: string, data: object) =>
    ({ ev: "room", room: ROOM, seq, ts: "2026-12-01T10:00:00.000Z", by: "ana", type, data }) as unknown as RoomEvent;
const said = (seq: number) => at(seq, "message.created", { text: "hi", mentions: { users: [] } });
const joined = (seq: number) => at(seq, "member.joined", { user: `u${seq}` });
const liked = (seq: number) => at(seq, "reaction.added", { target: 1, emoji: "👍" });

/** A fake room log that records its requests. */
function roomOf(log: RoomEvent[]) {
    const asked: string[] = [];
    const call = async (_: string, path: string) => {
        const { searchParams } = new URL(path, "http://node");
        asked.push(`${searchParams.get("after")} ${searchParams.get("limit")}`);
        const after = Number(searchParams.get("after"));
        return { items: log.filter(({ seq }) => seq > after).slice(0, Number(searchParams.get("limit"))), next: null };
    };
    const api = { call };
    return { notices: new Notices(api as unknown as Api, ROOM), asked, api };
}

const lineOf = (log: RoomEvent[]): Timeline =>
    log.reduce(
        (line, event) => reduceTimeline(line, { type: "event", event }),
        reduceTimeline(emptyTimeline("me"), {
            type: "window",
            page: { messages: [], users: [], more_before: false, more_after: false, head: 0 },
        }),
    );

const settled = () => new Promise((resolve) => setTimeout(resolve));
const seqsOf = (notices: Notices) => notices.get().map(({ seq }) => seq);

test("log is read only for gaps between messages", async () => {
    const log = [said(1), said(2), joined(3), liked(4), said(5)];
    const { notices, asked } = roomOf(log);
    notices.follow(lineOf(log));
    await settled();
    expect(asked).toEqual(["2 3"]);
    expect(seqsOf(notices)).toEqual([3]);
});

test("live notices need no request", async () => {
    const log = [said(1)];
    const { notices, asked } = roomOf(log);
    notices.follow(lineOf(log));
    await settled();
    notices.follow(lineOf([...log, joined(2), said(3)]));
    await settled();
    expect(asked).toEqual([]);
    expect(seqsOf(notices)).toEqual([2]);
});

test("failed read is retried on the next timeline change", async () => {
    const log = [joined(1), said(2)];
    const { notices, api } = roomOf(log);
    const { call } = api;
    api.call = () => Promise.reject(new Error("gone"));
    notices.follow(lineOf(log));
    await settled();
    expect(seqsOf(notices)).toEqual([]);
    api.call = call;
    notices.follow(lineOf(log));
    await settled();
    expect(seqsOf(notices)).toEqual([1]);
});
