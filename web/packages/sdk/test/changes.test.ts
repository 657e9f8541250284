import { expect, test } from "vitest";
import { World } from "./world.ts";

async function talking() {
    const world = new World();
    for (const text of ["a", "b"]) world.log.say(text, "me");
    return { world, tab: await world.connectedTab() };
}

const THUMB = [{ emoji: "👍", count: 1, me: true }];
const ignore = () => {};

test("offline reactions and pins show at once and are sent once, even after a reload", async () => {
    const { world, tab } = await talking();
    await tab.cut();
    tab.client.react("r", 1, "👍").catch(ignore);
    tab.client.pin("r", 2).catch(ignore);
    await world.pass();
    expect(tab.messages()).toMatchObject([{ reactions: THUMB }, { pinned: true }]);
    await tab.close();
    const next = await world.tab();
    expect(next.messages()).toMatchObject([{ reactions: THUMB }, { pinned: true }]);
    await next.connect();
    expect(world.types().slice(2)).toEqual(["reaction.added", "message.pinned"]);
    expect(next.messages()).toMatchObject([{ reactions: THUMB }, { pinned: true }]);
    expect(await world.storage.entries("me/change/")).toEqual([]);
});

test("pending reaction is not cached with its message", async () => {
    const { world, tab } = await talking();
    world.unanswered = ["react"];
    tab.client.react("r", 1, "👍").catch(ignore);
    await world.pass(1_500);
    expect(tab.messages()[0]?.reactions).toEqual(THUMB);
    expect(await world.storage.get("me/room/r")).toMatchObject({ messages: [{ reactions: [] }, {}] });
});

test("refused reaction rolls back and rejects", async () => {
    const { world, tab } = await talking();
    await tab.cut();
    const reacted = tab.client.react("r", 1, "👍").catch(({ code }) => code);
    world.log.add("them", "message.deleted", { target: 1 });
    await world.pass();
    await tab.connect();
    expect([await reacted, tab.messages()[0]?.reactions]).toEqual(["not_found", []]);
});

test("change that is refused after a reload is reported", async () => {
    const { world, tab } = await talking();
    await tab.cut();
    tab.client.pin("r", 1).catch(ignore);
    await tab.close();
    world.log.add("them", "message.deleted", { target: 1 });
    const { client } = await world.connectedTab();
    expect(client.state.refusedChanges.get()).toMatchObject([
        { change: { op: "pin" }, refusal: { code: "not_found" } },
    ]);
});

test("tabs share a pending reaction, and the last change wins", async () => {
    const { world, tab } = await talking();
    await world.pass(1_500);
    const other = await world.connectedTab();
    await Promise.all([tab.cut(), other.cut()]);
    tab.client.react("r", 1, "👍").catch(ignore);
    tab.client.react("r", 2, "👍").catch(ignore);
    await world.pass();
    expect(other.messages()).toMatchObject([{ reactions: THUMB }, { reactions: THUMB }]);
    other.client.react("r", 1, "👍", false).catch(ignore);
    await world.pass();
    await other.connect();
    await tab.connect();
    expect(world.log.events.slice(2)).toMatchObject([{ type: "reaction.added", data: { target: 2 } }]);
    for (const one of [tab, other]) expect(one.messages()).toMatchObject([{ reactions: [] }, { reactions: THUMB }]);
});

test("offline edits and deletions are refused and never sent", async () => {
    const { world, tab } = await talking();
    await tab.cut();
    await expect(tab.client.edit("r", 1, "c")).rejects.toMatchObject({ code: "disconnected" });
    await expect(tab.client.delete("r", 2)).rejects.toMatchObject({ code: "disconnected" });
    await tab.connect();
    expect(world.log.events.length).toBe(2);
});

test.each(["edit", "delete"] as const)("%s with a lost response is applied once", async (op) => {
    const { world, tab } = await talking();
    world.unanswered = [op];
    const done = tab.client[op]("r", 1, "c").catch(({ code }) => code);
    await world.pass();
    await tab.cut();
    world.unanswered = [];
    await tab.connect();
    expect([await done, world.log.events.length]).toEqual([{ event_seq: 3 }, 3]);
});

test("edit lost on a dead connection is resent after a reload", async () => {
    const { world, tab } = await talking();
    tab.socket().answer = null;
    tab.client.edit("r", 1, "c").catch(ignore);
    await tab.close();
    expect((await world.connectedTab()).texts()).toEqual(["c", "b"]);
    expect(world.log.events.length).toBe(3);
});

test("pin with a lost response does not undo a later unpin", async () => {
    const { world, tab } = await talking();
    world.unanswered = ["pin"];
    const pinned = tab.client.pin("r", 1).catch(({ code }) => code);
    await world.pass();
    await tab.cut();
    world.unanswered = [];
    world.log.add("them", "message.unpinned", { target: 1 });
    await tab.connect();
    expect([await pinned, world.log.events.length, tab.messages()[0]?.pinned]).toEqual([{ event_seq: 3 }, 4, false]);
});

test("offline read marker reaches the server after a reload", async () => {
    const { world, tab } = await talking();
    await tab.cut();
    tab.client.read("r", 2);
    await tab.close();
    const next = await world.connectedTab();
    expect([world.read, next.room()?.read]).toEqual([2, 2]);
    await world.pass(1_500);
    expect(await world.storage.entries("me/read/")).toEqual([]);
});

test("resume applies another device's read marker", async () => {
    const { world, tab } = await talking();
    tab.closeRoom();
    await tab.cut();
    world.read = 2;
    await tab.connect();
    expect(tab.room()).toMatchObject({ head: 2, read: 2 });
});
