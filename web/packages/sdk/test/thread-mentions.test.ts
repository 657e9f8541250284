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

const NOTIFY = { ev: "notify", room: "t", seq: 3, reason: "mention" };
const BADGE = { ev: "sync", badges: { t: [3, 0, 2] } };

test.each([[[BADGE]], [[NOTIFY, BADGE]], [[BADGE, NOTIFY]]])(
    "thread with a badge is looked up once, and counts towards its room until it is read",
    async (pushes) => {
        const world = new World();
        const { client, socket, room } = await world.connectedTab();
        world.thread = MENTIONED;
        world.requests.length = 0;
        for (const push of pushes) socket().say(push);
        expect(await client.findRoom("t")).toMatchObject(ENTRY);
        expect(world.requests).toEqual(["GET /v1/rooms/t"]);
        await client.directory.read("c");
        expect([mentionsIn(client.state.rooms.get(), "r"), room("r")?.mentions]).toEqual([2, 0]);
        client.read("t", 3);
        expect(mentionsIn(client.state.rooms.get(), "r")).toBe(0);
    },
);

test("reply marks a followed thread as unread", async () => {
    const world = new World();
    const { client, socket } = await world.connectedTab();
    world.thread = { ...MENTIONED, mentions: 0 };
    socket().say({ ev: "thread", room: "t", seq: 3 });
    expect(await client.findRoom("t")).toMatchObject({ head: 3, read: 2, mentions: 0 });
});

test("thread mentions load from storage and in a new session", async () => {
    const world = new World();
    world.thread = MENTIONED;
    const tab = await world.connectedTab();
    expect(tab.room("t")).toMatchObject(ENTRY);
    await tab.close();
    expect((await world.tab()).room("t")).toMatchObject(ENTRY);
});

test("resume delivers thread mentions missed while offline", async () => {
    const world = new World();
    const tab = await world.connectedTab();
    await tab.cut();
    world.thread = MENTIONED;
    await tab.connect();
    expect(tab.room("t")).toMatchObject(ENTRY);
    expect(world.subscribed.has("t")).toBe(false);
});

test("thread is removed with its room, and a hidden one is not found", async () => {
    const world = new World();
    world.thread = MENTIONED;
    const { client } = await world.connectedTab();
    world.hasRoom = false;
    await client.directory.read("c");
    expect([await client.findRoom("t"), client.state.rooms.get().size]).toEqual([undefined, 0]);
});
