import { expect, test } from "vitest";
import { mentionsIn } from "../src/index.ts";
import { World } from "./world.ts";

const MENTIONED = { title: "Tides", head: 3, read: 0, mentions: 2 };
const ENTRY = {
    kind: "thread",
    name: "Tides",
    community: "c",
    parent: { room: "r", seq: 1 },
    head: 3,
    read: 0,
    mentions: 2,
};

test.each([
    { ev: "notify", room: "t", seq: 3, reason: "mention" },
    { ev: "unread", room: "t", head: 3, mentions: 2 },
])(
    "a thread that `$ev` names becomes known with its place, and counts towards its room until it is read",
    async (push) => {
        const world = new World();
        const { client, socket, room } = await world.connectedTab();
        world.thread = MENTIONED;
        socket().say(push);
        expect(await client.findRoom("t")).toMatchObject(ENTRY);
        await client.directory.read("c");
        expect([mentionsIn(client.state.rooms.get(), "r"), room("r")?.mentions]).toEqual([2, 0]);
        client.read("t", 3);
        expect(mentionsIn(client.state.rooms.get(), "r")).toBe(0);
    },
);

test("mentions in a thread are known in a new session, and from the storage before it", async () => {
    const world = new World();
    world.thread = MENTIONED;
    const tab = await world.connectedTab();
    expect(tab.room("t")).toMatchObject(ENTRY);
    await tab.close();
    expect((await world.tab()).room("t")).toMatchObject(ENTRY);
});

test("a mention made in a thread while the line was gone is known after the resume, and followed", async () => {
    const world = new World();
    const tab = await world.connectedTab();
    await tab.cut();
    world.thread = MENTIONED;
    await tab.connect();
    expect(tab.room("t")).toMatchObject(ENTRY);
    expect(world.frames).toContainEqual(expect.objectContaining({ op: "subscribe", room: "t", mode: "unread" }));
});

test("a thread goes with its room, and one that cannot be seen is not found", async () => {
    const world = new World();
    world.thread = MENTIONED;
    const { client } = await world.connectedTab();
    world.hasRoom = false;
    await client.directory.read("c");
    expect([await client.findRoom("t"), client.state.rooms.get().size]).toEqual([undefined, 0]);
});
