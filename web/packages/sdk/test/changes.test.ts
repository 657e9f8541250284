import { expect, test } from "vitest";
import { World } from "./world.ts";

async function talking() {
    const world = new World();
    for (const text of ["a", "b"]) world.log.say(text, "me");
    return { world, tab: await world.connectedTab() };
}

const THUMB = [{ emoji: "👍", count: 1, me: true }];
const ignore = () => {};

test("a reaction and a pin made without a connection are shown at once and arrive once, after a reload too", async () => {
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

test("a reaction on its way is not stored as part of its message", async () => {
    const { world, tab } = await talking();
    world.unanswered = ["react"];
    tab.client.react("r", 1, "👍").catch(ignore);
    await world.pass(1_500);
    expect(tab.messages()[0]?.reactions).toEqual(THUMB);
    expect(await world.storage.get("me/room/r")).toMatchObject({ messages: [{ reactions: [] }, {}] });
});

test("a refused reaction is taken back, and its caller is told", async () => {
    const { world, tab } = await talking();
    await tab.cut();
    const reacted = tab.client.react("r", 1, "👍").catch(({ code }) => code);
    world.log.add("them", "message.deleted", { target: 1 });
    await world.pass();
    await tab.connect();
    expect([await reacted, tab.messages()[0]?.reactions]).toEqual(["not_found", []]);
});

test("a change that is refused after a reload is reported", async () => {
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

test("two tabs show one waiting reaction, and the last word of either counts", async () => {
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

test("an edit or a deletion without a connection is refused at once, and is never sent", async () => {
    const { world, tab } = await talking();
    await tab.cut();
    await expect(tab.client.edit("r", 1, "c")).rejects.toMatchObject({ code: "disconnected" });
    await expect(tab.client.delete("r", 2)).rejects.toMatchObject({ code: "disconnected" });
    await tab.connect();
    expect(world.log.events.length).toBe(2);
});

test.each(["edit", "delete"] as const)("%s whose answer is lost succeeds, and happens once", async (op) => {
    const { world, tab } = await talking();
    world.unanswered = [op];
    const done = tab.client[op]("r", 1, "c").catch(({ code }) => code);
    await world.pass();
    await tab.cut();
    world.unanswered = [];
    await tab.connect();
    expect([await done, world.log.events.length]).toEqual([{ event_seq: 3 }, 3]);
});

test("an edit that a dead line has swallowed arrives after a reload", async () => {
    const { world, tab } = await talking();
    tab.socket().answer = null;
    tab.client.edit("r", 1, "c").catch(ignore);
    await tab.close();
    expect((await world.connectedTab()).texts()).toEqual(["c", "b"]);
    expect(world.log.events.length).toBe(3);
});

test("a pin whose answer is lost does not undo a later unpinning", async () => {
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

test("what was read without a connection is read for the server too, after a reload", async () => {
    const { world, tab } = await talking();
    await tab.cut();
    tab.client.read("r", 2);
    await tab.close();
    const next = await world.connectedTab();
    expect([world.read, next.room()?.read]).toEqual([2, 2]);
    await world.pass(1_500);
    expect(await world.storage.entries("me/read/")).toEqual([]);
});

test("a room that was read on another device meanwhile is read after a resume", async () => {
    const { world, tab } = await talking();
    tab.closeRoom();
    await tab.cut();
    world.read = 2;
    await tab.connect();
    expect(tab.room()).toMatchObject({ head: 2, read: 2 });
});
