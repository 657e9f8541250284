import { expect, test } from "vitest";
import { locateMessage } from "../src/api/messages.ts";
import { moveToNewThread } from "../src/api/threads.ts";
import type { Api } from "../src/api.ts";
import { NOBODY, World } from "./world.ts";

const mention = { text: "hello", files: [], mentions: { ...NOBODY, everyone: true } };
const moved = { room: "old", seq: 9, by: "mod", ts: "2020-01-01T00:00:00.000Z", edited_at: "2020-01-02T00:00:00.000Z" };

function fakeApi(answer: (path: string) => unknown) {
    const calls: unknown[] = [];
    const call = async (_: string, path: string, body: unknown) => {
        calls.push([path, body]);
        return answer(path);
    };
    return { api: { call } as unknown as Api, calls };
}

test("message that is moved into a room is neither unread nor a mention", async () => {
    const world = new World();
    const tab = await world.connectedTab();
    world.tell(world.log.add("them", "message.created", { ...mention, moved }));
    expect(tab.messages()[0]).toMatchObject({ moved, edited_at: moved.edited_at });
    expect(tab.room()).toMatchObject({ head: 1, read: 1, mentions: 0 });
});

test("second move records the destination and keeps other mentions", async () => {
    const world = new World();
    const tab = await world.connectedTab();
    const moved_to = { room: "next", seq: 3 };
    world.tell(world.log.add("them", "message.created", mention));
    world.tell(world.log.add("them", "message.created", { ...mention, moved }));
    world.tell(world.log.add("mod", "message.deleted", { target: 2, moved_to }));
    expect(tab.messages()[1]).toMatchObject({ deleted: true, text: "", moved_to });
    expect(tab.room()).toMatchObject({ mentions: 1 });
});

test("locating a message follows a bounded number of moves", async () => {
    const { api } = fakeApi((path) => {
        const seq = Number(path.split("/").at(-1));
        return seq === 3 ? { seq } : { seq, moved_to: { room: "r", seq: seq + 1 } };
    });
    expect(await locateMessage(api, { room: "r", seq: 1 })).toEqual({ seq: 3 });
    expect((await locateMessage(api, { room: "r", seq: 4 })).seq).toBe(24);
});

test("new thread in another room starts on the copy of the oldest message", async () => {
    const { api, calls } = fakeApi((path) =>
        path.endsWith("thread") ? { room: "t" } : { moved: [{ room: "b", seq: 40 }] },
    );
    await moveToNewThread(api, "a", { seqs: [10, 2, 3], to: "b", confirm: true }, "Ropes");
    expect(calls).toEqual([
        ["/v1/rooms/a/moves", { seqs: [2], to: "b", confirm: true }],
        ["/v1/rooms/b/messages/40/thread", { title: "Ropes" }],
        ["/v1/rooms/a/moves", { seqs: [3, 10], to: "t", confirm: true }],
    ]);
});
