import { expect, test } from "vitest";
import { Log } from "./log.ts";
import { World } from "./world.ts";

/** A client that has read three messages, of which a backup has the first. */
async function beforeTheRestore() {
    const world = new World();
    for (const text of ["kept", "lost 1", "lost 2"]) world.log.say(text);
    const tab = await world.connectedTab();
    tab.client.read("r", 3);
    await world.pass(1_500);
    await tab.cut();
    return { world, tab };
}

/** Restores the backup; then the room grows past what the client has seen. */
function restore(world: World): string[] {
    const texts = ["kept", "new 1", "new 2", "new 3"];
    Object.assign(world, { log: new Log(), read: 1, restoredAt: "2026-11-22T11:00:00.000Z" });
    for (const text of texts) world.log.say(text);
    for (const event of world.log.events.slice(1)) event.ts = "2026-11-22T11:30:00.000Z";
    return texts;
}

test.each(["an open page", "a reload"])("%s shows and keeps only the restored server's data", async (how) => {
    const { world, tab } = await beforeTheRestore();
    if (how === "a reload") await tab.close();
    const texts = restore(world);
    const next = how === "a reload" ? await world.tab() : tab;
    const told: string[] = [];
    next.client.on("restored", (at) => told.push(at));
    await next.connect();
    expect([next.texts(), told]).toEqual([texts, [world.restoredAt]]);
    expect(next.room()).toMatchObject({ head: 4, read: 1 });
    await world.pass(5_000);
    expect(await world.stored()).not.toContain("lost");
    await next.close();
    const last = await world.tab();
    last.client.on("restored", (at) => told.push(at));
    expect(last.texts()).toEqual(texts);
    await last.connect();
    expect(told.length).toBe(1);
});

test("storage read after connecting restores no stale data", async () => {
    const { world, tab } = await beforeTheRestore();
    await tab.close();
    const texts = restore(world);
    let begin = () => {};
    const next = await world.connectedTab({ storageAfter: new Promise<void>((resolve) => (begin = resolve)) });
    next.closeRoom();
    next.client.state.timelines.delete("r");
    begin();
    await world.pass();
    next.client.timelines.open("r");
    await world.pass(5_000);
    expect(next.texts()).toEqual(texts);
    expect(await world.stored()).not.toContain("lost");
});

test.each(["an open page", "a reload"])("pending work in %s cannot affect another message", async (how) => {
    const { world, tab } = await beforeTheRestore();
    const refused: string[] = [];
    for (const seq of [1, 2]) tab.client.react("r", seq, "👍").catch(({ code }) => refused.push(code));
    tab.client.send("r", "an answer", 3);
    tab.client.drafts.set("r", "a draft");
    tab.client.read("r", 4);
    await world.pass();
    if (how === "a reload") await tab.close();
    restore(world);
    const next = how === "a reload" ? await world.tab() : tab;
    await next.connect();
    await world.pass(1_500);
    const reported = next.client.state.refusedChanges.get().map(({ refusal }) => refusal.code);
    const reacted = world.log.messages().filter(({ reactions }) => reactions.length);
    expect([reacted.map(({ text }) => text), next === tab ? refused : reported]).toEqual([["kept"], ["not_found"]]);
    const sent = world.frames.filter(({ op }) => op === "send");
    expect(sent.map(({ text, reply_to }) => [text, reply_to])).toEqual([["an answer", undefined]]);
    expect([world.read, next.client.drafts.of("r").get()]).toEqual([1, "a draft"]);
});

test("cursor beyond the head drops the room without a reported restore", async () => {
    const { world, tab } = await beforeTheRestore();
    Object.assign(world, { log: new Log(), read: 1 });
    world.log.say("kept");
    await tab.connect();
    world.tell(world.log.say("new"));
    expect([tab.texts(), tab.room()]).toMatchObject([["kept", "new"], { head: 2, read: 1 }]);
});
