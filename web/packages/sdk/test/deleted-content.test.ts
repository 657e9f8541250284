import { expect, test } from "vitest";
import { NOBODY, World } from "./world.ts";

/** A device that has stored two secrets. */
async function withSecrets() {
    const world = new World();
    for (const text of ["secret 1", "secret 2"]) world.log.say(text);
    const tab = await world.connectedTab();
    await world.pass(5_000);
    expect(await world.stored()).toContain("secret");
    const takeBack = () => {
        world.tell(world.log.add("them", "message.edited", { target: 1, text: "nothing", mentions: NOBODY }));
        world.tell(world.log.add("them", "message.deleted", { target: 2 }));
    };
    return { world, tab, takeBack };
}

test("text removed while offline is purged from a closed room's cache", async () => {
    const { world, tab, takeBack } = await withSecrets();
    await tab.close();
    takeBack();
    const next = await world.tab();
    next.closeRoom();
    next.client.state.timelines.delete("r");
    await next.connect();
    await world.pass(5_000);
    expect(await world.stored()).not.toContain("secret");
    await next.close();
    expect((await world.tab()).texts()).toEqual(["nothing", ""]);
});

test("text removed in a closed room is purged within ten minutes", async () => {
    const { world, tab, takeBack } = await withSecrets();
    tab.closeRoom();
    takeBack();
    await world.pass(600_000);
    await world.pass(1_500);
    expect(tab.texts()).toEqual(["nothing", ""]);
    expect(await world.stored()).not.toContain("secret");
});

test("text removed while scrolled up is purged from the cache", async () => {
    const { world, tab, takeBack } = await withSecrets();
    tab.client.timelines.apply("r", { type: "window", page: { ...world.log.page(), messages: [], more_after: true } });
    takeBack();
    await world.pass(1_500);
    expect(await world.stored()).not.toContain("secret");
});

test("cached room is removed when access is lost", async () => {
    const { world, tab } = await withSecrets();
    tab.closeRoom();
    await tab.cut();
    world.hasRoom = false;
    await tab.connect();
    await world.pass(5_000);
    expect([tab.texts(), (await world.stored()).includes("secret")]).toEqual([[], false]);
});

test("thread loses its derived name when the root text is removed", async () => {
    const { world, tab, takeBack } = await withSecrets();
    world.thread = { title: "secret 1", head: 1, read: 0, mentions: 1 };
    world.tell(world.log.add("them", "thread.created", { target: 1, room: "t", title: "secret 1" }));
    tab.socket().say({ ev: "notify", room: "t", seq: 1, reason: "mention" });
    await world.pass();
    await world.pass(5_000);
    world.thread.title = "nothing";
    takeBack();
    await world.pass(5_000);
    expect([tab.messages()[0]?.thread?.title, tab.room("t")?.name]).toEqual(["nothing", "nothing"]);
    expect(await world.stored()).not.toContain("secret");
});
