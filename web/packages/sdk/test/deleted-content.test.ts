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

test("words taken back while the device was away leave the copy of a room that is not opened again", async () => {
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

test("words taken back in a room that is not on screen leave memory and storage within ten minutes", async () => {
    const { world, tab, takeBack } = await withSecrets();
    tab.closeRoom();
    takeBack();
    await world.pass(600_000);
    await world.pass(1_500);
    expect(tab.texts()).toEqual(["nothing", ""]);
    expect(await world.stored()).not.toContain("secret");
});

test("words taken back while the reader is far up in the room leave the copy of its end", async () => {
    const { world, tab, takeBack } = await withSecrets();
    tab.client.timelines.apply("r", { type: "window", page: { ...world.log.page(), messages: [], more_after: true } });
    takeBack();
    await world.pass(1_500);
    expect(await world.stored()).not.toContain("secret");
});

test("the copy of a room that the person may no longer read is removed", async () => {
    const { world, tab } = await withSecrets();
    tab.closeRoom();
    await tab.cut();
    world.hasRoom = false;
    await tab.connect();
    await world.pass(5_000);
    expect([tab.texts(), (await world.stored()).includes("secret")]).toEqual([[], false]);
});

test("a thread that is named after its message loses that name with the words", async () => {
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
