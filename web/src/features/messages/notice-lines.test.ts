import type { Message, Notice } from "@hubbub/sdk";
import { expect, test } from "vitest";
import { linesOf } from "./notice-lines.ts";

let seq = 1;
const notice = (type: string, by: string, data: object, ts = "2026-12-01T10:00:00.000Z") =>
    ({ ev: "room", room: "r", seq: ++seq, ts, type, by, data }) as unknown as Notice;
const joined = (user: string, by = user, ts?: string) => notice("member.joined", by, { user }, ts);
const said = (notices: Notice[]) => linesOf(notices).map(({ what, who, whom }) => [what, who.join(), whom.join()]);

test("consecutive joins share a line", () => {
    expect(said([joined("ana"), joined("yuki"), joined("ana")])).toEqual([["joined", "ana,yuki", ""]]);
});

test("added members are grouped by who added them", () => {
    const added = [joined("yuki", "ana"), joined("sol", "ana"), joined("noa", "yuki")];
    expect(said(added)).toEqual([
        ["added", "ana", "yuki,sol"],
        ["added", "yuki", "noa"],
    ]);
});

test("new day starts a new line", () => {
    expect(said([joined("ana"), joined("yuki", "yuki", "2026-12-03T10:00:00.000Z")])).toHaveLength(2);
});

test("room update lists visible changes and omits position", () => {
    const changes = notice("room.updated", "ana", { name: "quay", topic: "", position: 4 });
    expect(said([changes]).map(([what]) => what)).toEqual(["renamed", "noTopic"]);
});

test("moves to one destination share a line that links to the first", () => {
    const moved = (at: number, room: string) =>
        ({ seq: at, ts: `2026-12-0${at}T10:00:00.000Z`, moved_to: { room, seq: at + 10 } }) as Message;
    const lines = linesOf([moved(1, "a"), moved(2, "a"), moved(3, "b")]);
    expect(lines.map(({ targets, to }) => [targets, to])).toEqual([
        [[1, 2], { room: "a", seq: 11 }],
        [[3], { room: "b", seq: 13 }],
    ]);
});
