import { describe, expect, test } from "vitest";
import { DraftWorld } from "./draft-world.ts";

const IDLE = 5_000;
const LONG = 60_000;

async function twoDevices(shared = "", isInSync = true) {
    const world = new DraftWorld(isInSync);
    if (shared) world.put(shared);
    return { world, desk: await world.device(), phone: await world.device() };
}

test("connecting and sending without a pause make no draft request", async () => {
    const { world, desk } = await twoDevices();
    for (const text of ["Hi", "High", "High tide", ""]) await desk.type(text, IDLE - 1);
    desk.client.drafts.set("r/title", "stays here");
    await desk.cut().then(desk.connect);
    await world.pass(LONG);
    expect(world.calls).toEqual([]);
});

test("draft is saved on idle or flush, and cleared everywhere on send", async () => {
    const { world, desk, phone } = await twoDevices();
    await desk.type("High", IDLE);
    expect(phone.text()).toBe("High");
    await phone.type("High tide");
    phone.sync.flush("r");
    await world.pass();
    expect(desk.text()).toBe("High tide");
    await desk.type("");
    expect(phone.text()).toBe("");
    await world.pass(LONG);
    expect(world.calls).toEqual(["High", "High tide", ""]);
    expect(await phone.storage.entries("me/draft/")).toEqual([]);
});

test("conflict keeps the local text and offers the remote one", async () => {
    const { world, desk, phone } = await twoDevices();
    await phone.type("Boots", 3_000);
    await desk.type("Ropes", 3_000);
    expect([desk.text(), desk.conflict()]).toEqual(["Ropes", "Boots"]);
    desk.sync.resolve("r", "append");
    await world.pass(IDLE);
    expect([phone.text(), desk.conflict(), phone.conflict()]).toEqual(["Ropes\nBoots", "", ""]);
});

test("concurrent writes lose neither text", async () => {
    const { desk, phone } = await twoDevices();
    const release = desk.hold("request");
    await desk.type("Ropes", IDLE);
    await phone.type("Boots", IDLE);
    await release();
    expect([desk.text(), phone.text(), desk.conflict()]).toEqual(["Ropes", "Ropes", "Boots"]);
});

test.each(["request", "answer"] as const)("draft sent during its %s stays cleared", async (what) => {
    const { world, desk, phone } = await twoDevices();
    const release = desk.hold(what);
    await desk.type("High tide", IDLE);
    await desk.type("");
    await release();
    expect([desk.text(), phone.text(), world.saved(), desk.conflict()]).toEqual(["", "", undefined, ""]);
});

test("late push does not bring a sent draft back", async () => {
    const { world, desk } = await twoDevices();
    desk.mute();
    await desk.type("High tide", IDLE);
    const echoes = [...world.drafts.values()];
    await desk.type("");
    echoes.forEach(desk.hear);
    await world.pass(LONG);
    expect([echoes.length, desk.text()]).toEqual([1, ""]);
});

test("timed-out write applied after a removal is removed again", async () => {
    const { world, desk, phone } = await twoDevices();
    desk.next(() => Promise.reject());
    await desk.type("High tide", IDLE);
    await desk.type("");
    world.put("High tide");
    await world.pass();
    expect([desk.text(), phone.text(), world.saved()]).toEqual(["", "", undefined]);
});

test("stale list does not restore a removed draft", async () => {
    const { world, desk, phone } = await twoDevices("High tide", false);
    const release = desk.hold("answer");
    await desk.cut().then(desk.connect);
    await phone.type("");
    await release();
    expect([desk.text(), world.saved()]).toEqual(["", undefined]);
});

test("write that outlasts its connection is not undone by the next one", async () => {
    const { world, desk } = await twoDevices("High");
    const release = desk.hold("request");
    await desk.type("High tide", IDLE);
    await desk.cut().then(desk.connect);
    desk.mute();
    await release();
    expect([desk.text(), world.saved()]).toEqual(["High tide", "High tide"]);
});

describe.each([true, false])("after a time offline and a reload (drafts in sync: %s)", (isInSync) => {
    test.each([
        ["an edit is saved", "High tide", null, "High tide", ""],
        ["a draft sent here is removed", "", null, "", ""],
        ["a draft sent elsewhere is gone", null, "", "", ""],
        ["an edit made elsewhere is taken", null, "Low", "Low", ""],
        ["an edit survives a removal elsewhere", "High tide", "", "High tide", ""],
        ["two edits are both kept", "High tide", "High time", "High tide", "High time"],
        ["a sent draft's earlier version stays gone", "", "High ti", "", ""],
        ["another draft survives sending this one", "", "Boots", "Boots", ""],
    ])("%s", async (_, here, elsewhere, result, conflict) => {
        const { world, desk, phone } = await twoDevices("High", isInSync);
        await desk.cut();
        if (elsewhere !== null) await phone.type(elsewhere, 2 * IDLE);
        if (here !== null) await desk.type(here, LONG);
        await desk.close();
        const next = await world.device(desk.storage);
        expect(next.text()).toBe(result);
        await world.pass(LONG);
        expect([next.text(), phone.text(), next.conflict()]).toEqual([result, result, conflict]);
    });
});

test.each([0, LONG])("draft saved on unload and sent elsewhere is gone %i ms later", async (ms) => {
    const { world, desk, phone } = await twoDevices();
    await desk.type("High tide");
    desk.hold("answer");
    await desk.close();
    expect(phone.text()).toBe("High tide");
    await phone.type("", ms);
    expect((await world.device(desk.storage)).text()).toBe("");
});

test.each([0, LONG])("draft write aborted on unload is repeated %i ms later", async (ms) => {
    const { world, desk } = await twoDevices();
    await desk.type("High tide");
    desk.hold("request");
    await desk.close();
    await world.pass(ms);
    await world.device(desk.storage);
    await world.pass(IDLE);
    expect(world.saved()).toBe("High tide");
});

test("second tab neither writes nor sees a conflict", async () => {
    const { world, desk } = await twoDevices();
    const tab = await world.device(desk.storage);
    const release = desk.hold("request");
    await desk.type("High", IDLE);
    await desk.type("Low", 2_000);
    await release();
    await world.pass(LONG);
    expect(tab.text()).toBe("Low");
    await desk.type("", LONG);
    expect([desk.text(), tab.text(), tab.conflict(), world.calls]).toEqual(["", "", "", ["High", "Low", ""]]);
});

test("failing write is tried six times, and again with the next connection", async () => {
    const { world, desk } = await twoDevices();
    for (let count = 0; count < 6; count++) desk.next(() => Promise.reject());
    await desk.type("High tide", 20 * LONG);
    expect([world.calls.length, world.saved()]).toEqual([6, undefined]);
    await desk.cut().then(desk.connect);
    await world.pass(IDLE);
    expect(world.saved()).toBe("High tide");
});

test("refused draft stays on the device, and is not written again until it changes", async () => {
    const { world, desk } = await twoDevices();
    desk.next(async () => ({ error: { code: "not_found", message: "there is no such room" } }));
    await desk.type("High", LONG);
    await desk.cut().then(desk.connect);
    await world.pass(LONG);
    expect([desk.text(), world.calls]).toEqual(["High", ["High"]]);
    await desk.type("High tide", IDLE);
    expect(world.saved()).toBe("High tide");
});

test("server that was restored from a backup gets the draft again", async () => {
    const { world, desk } = await twoDevices("High tide");
    await desk.cut();
    world.put("");
    world.restoredAt = "2026-11-22T12:00:01.000Z";
    await desk.connect();
    await world.pass(IDLE);
    expect(world.saved()).toBe("High tide");
});

test("signing out leaves the draft on the server and nothing on the device", async () => {
    const { world, desk } = await twoDevices();
    const release = desk.hold("answer");
    await desk.type("High tide", IDLE);
    await desk.client.leave();
    await release();
    await world.pass(LONG);
    expect([world.saved(), [...desk.client.state.drafts.keys()]]).toEqual(["High tide", []]);
});
