import { expect, test } from "vitest";
import { isUnread, NotificationLevels, permissionsIn } from "../src/index.ts";
import { World } from "./world.ts";

const change = (list: object) => ({ ev: "sync", lists: [{ community: "c", cursor: "next", ...list }] });
const lastOf = (world: World, op: string) => world.frames.findLast((frame) => frame.op === op);

test("badge moves head and marker only forward, and sets the mentions", async () => {
    const world = new World();
    const { socket, room, closeRoom } = await world.connectedTab();
    closeRoom();
    socket().say({ ev: "sync", badges: { r: [9, 4, 2] } });
    socket().say({ ev: "sync", badges: { r: [8, 3, 1] } });
    expect(room()).toMatchObject({ head: 9, read: 4, mentions: 1 });
});

test("room without a badge in the response is marked as read", async () => {
    const world = new World();
    const tab = await world.connectedTab();
    tab.closeRoom();
    tab.socket().say({ ev: "sync", badges: { r: [9, 4, 2] } });
    await tab.cut();
    await tab.connect();
    expect(tab.room()).toMatchObject({ head: 9, read: 9, mentions: 0 });
});

test("replayed messages that were read on another device leave the open room read", async () => {
    const world = new World();
    const tab = await world.connectedTab();
    await tab.cut();
    world.read = world.log.say("Seen on the phone").seq;
    await tab.connect();
    expect([tab.texts(), tab.room()]).toMatchObject([["Seen on the phone"], { head: 1, read: 1 }]);
});

test("closed room is read to its end despite a stale head", async () => {
    const world = new World();
    const { client, socket, closeRoom } = await world.connectedTab();
    closeRoom();
    for (const text of ["one", "two", "three"]) world.log.say(text);
    socket().say({ ev: "sync", badges: { r: [1, 0, 0] } });
    client.read("r", 1);
    await world.pass();
    expect(world.read).toBe(3);
});

test("lists are pushed, and a reload requests only changes", async () => {
    const world = new World();
    const tab = await world.connectedTab();
    const roles = [0, 1].map((position) => ({ id: `role${position}`, position }));
    const categories = [{ name: "Deck", overwrites: [] }];
    tab.socket().say(change({ roles, categories }));
    tab.socket().say(change({ details: { id: "c", name: "Ocean" } }));
    const list = { cursor: "next", roles: roles.toReversed(), categories };
    expect(tab.client.state.lists.get().get("c")).toEqual(list);
    expect(tab.client.state.communities.get().get("c")).toMatchObject({ name: "Ocean", member_count: 2 });
    await tab.close();

    const { client, connect } = await world.tab();
    expect(client.state.lists.get().get("c")).toEqual(list);
    await connect();
    expect(lastOf(world, "sync")?.cursors).toEqual({ c: "next", conversations: "D" });
});

test("open room resubscribes when it reappears or permissions change", async () => {
    const world = new World();
    const { client, socket, room, texts } = await world.connectedTab();
    socket().say(change({ removed: ["r"] }));
    expect(room()).toBeUndefined();
    world.log.say("While it was hidden");
    for (const permissions of ["3", "7"]) {
        world.permissions.r = permissions;
        world.requests.length = 0;
        socket().say(change({ rooms: [{ id: "r", kind: "text", name: "general", permissions }] }));
        await world.pass();
        expect([world.requests, permissionsIn(client.state, { room: "r" })]).toEqual([
            ["subscribe"],
            BigInt(permissions),
        ]);
    }
    expect(texts()).toEqual(["While it was hidden"]);
});

test("leaving a community removes its rooms and cursor", async () => {
    const { client, socket } = await new World().connectedTab();
    socket().say({ ev: "sync", left: ["c"] });
    const { communities, rooms, lists } = client.state;
    expect([communities.get().size, rooms.get().size, lists.get().has("c")]).toEqual([0, 0, false]);
});

test("change to an unknown list triggers a full read", async () => {
    const world = new World();
    const { client, socket, room } = await world.connectedTab();
    client.directory.forget("c");
    socket().say(change({ removed: ["other"] }));
    await world.pass();
    await world.pass();
    expect(room()?.name).toBe("general");
});

test("without a connection a list is read by REST", async () => {
    const world = new World();
    const { client, room } = await world.connectedTab();
    client.stop();
    client.directory.forget("c");
    await client.directory.read("c");
    expect([room()?.name, client.state.communities.get().get("c")?.name]).toEqual(["general", "Sea"]);
});

test("conversation names use one lookup, repeated when members change", async () => {
    const world = new World();
    const group = { id: "g", kind: "group" as const, name: "", permissions: "3", people: ["me", "bo", "cy"] };
    world.conversations = [group, { ...group, id: "d", kind: "dm", people: ["bo", "me"] }];
    const tab = await world.connectedTab();
    expect([tab.room("g")?.name, tab.room("d")]).toMatchObject(["BO, CY", { name: "BO", people: ["bo"] }]);
    await tab.cut();
    await tab.connect();
    tab.socket().say(change({ community: null, rooms: [{ ...group, people: ["me", "cy"] }] }));
    await world.pass();
    expect(tab.room("g")?.name).toBe("CY");
    expect(world.requests.filter((request) => request === "GET /v1/users").length).toBe(1);
});

test("hidden client unsubscribes, keeps badges and catches up when shown", async () => {
    const world = new World();
    const tab = await world.connectedTab();
    const { client } = tab;
    client.people.watchList("r");
    for (const isHidden of [true, false, true]) client.setHidden(isHidden);
    await world.pass(9_000);
    expect([world.subscribed.get("r"), lastOf(world, "watch")?.room]).toEqual(["live", "r"]);
    await world.pass(1_000);
    expect([world.subscribed.size, lastOf(world, "watch")?.room]).toEqual([0, undefined]);

    world.tell(world.log.say("Anybody there?"));
    await tab.cut();
    await tab.connect();
    expect([lastOf(world, "resume")?.cursors, lastOf(world, "sync")?.hidden]).toEqual([{}, true]);
    expect([tab.texts(), [...client.state.rooms.get().values()].some(isUnread)]).toEqual([[], true]);

    client.setHidden(false);
    await world.pass(1_000);
    expect([tab.texts(), lastOf(world, "watch")?.room]).toEqual([["Anybody there?"], "r"]);
});

test("closed rooms stay subscribed only at level `all`", async () => {
    const world = new World();
    world.rooms = ["a", "b"].map((id) => ({ id, name: id }));
    const tab = await world.connectedTab();
    new NotificationLevels(tab.client).follow();
    await world.pass();
    const setLevel = async (room: string, level: string | null) => {
        tab.socket().say({ ev: "notification_level", room, level });
        await world.pass();
        return Object.fromEntries(world.subscribed);
    };
    await setLevel("b", "none");
    expect(await setLevel("c", "all")).toEqual({ r: "live", a: "unread" });
    tab.closeRoom();
    expect(await setLevel("a", "mentions")).toEqual({ r: "unread" });
    expect(await setLevel("c", null)).toEqual({});
});

test("thread subscriptions follow their room's, across sessions", async () => {
    const world = new World();
    const tab = await world.connectedTab();
    world.tell(world.log.say("Tides"));
    world.tell(world.log.add("them", "thread.created", { target: 1, room: "t", title: "Tides" }));
    await world.pass();
    await world.pass();
    tab.socket().lose(4007);
    await tab.connect();
    expect(Object.fromEntries(world.subscribed)).toEqual({ r: "live", t: "unread" });
    tab.closeRoom();
    await world.pass();
    expect(world.subscribed.size).toBe(0);
});

test("replies are recounted on new activity, but not on a repeat after resume", async () => {
    const world = new World();
    world.log.say("Tides");
    world.log.add("them", "thread.created", { target: 1, room: "t", title: "Tides" });
    const { socket } = await world.connectedTab();
    await world.pass(2_000);
    world.requests.length = 0;
    for (const head of [0, 1, 1]) {
        socket().say({ ev: "unread", room: "t", head, mentions: 0 });
        await world.pass(2_000);
    }
    expect(world.requests.filter((request) => request.startsWith("GET"))).toEqual(["GET /v1/rooms/r/messages/1"]);
});
