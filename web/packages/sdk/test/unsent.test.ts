import { expect, test } from "vitest";
import { World } from "./world.ts";

test("message written before the storage is read survives a reload", async () => {
    const world = new World();
    await (await world.connectedTab()).close();
    let readStorage = () => {};
    const opened = new Promise<void>((resolve) => (readStorage = resolve));
    const get = (key: string) => opened.then(() => world.storage.get(key));
    const offline = await world.tab({ storage: { ...world.storage, get } });
    offline.client.send("r", "early");
    await world.pass();
    readStorage();
    await world.pass(10);
    offline.client.send("r", "late");
    await offline.close();
    await world.connectedTab();
    expect(world.log.messages().map(({ text }) => text)).toEqual(["early", "late"]);
    expect(await world.storage.entries("me/outgoing/")).toEqual([]);
});

test("messages written before the first connection are stored once the account is known", async () => {
    const world = new World();
    world.unanswered = ["send"];
    const tab = await world.tab();
    for (const text of ["first", "second"]) {
        tab.client.send("r", text);
        await world.pass(10);
    }
    await tab.connect();
    await tab.close();
    world.unanswered = [];
    await world.connectedTab();
    expect(world.log.messages().map(({ text }) => text)).toEqual(["first", "second"]);
});
