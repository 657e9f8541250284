import { expect, test } from "vitest";
import { type Client, permissionsIn } from "../src/index.ts";
import { World } from "./world.ts";

const rightsOf = ({ state }: Client) =>
    [{ community: "c" }, { room: "r" }, { room: "t" }].map((scope) => permissionsIn(state, scope));

test("permissions are tracked per community, room and thread", async () => {
    const world = new World();
    world.permissions = { c: "1", r: "3", t: "7" };
    world.thread = { title: "Tides", head: 1, read: 0, mentions: 1 };
    const { client, socket } = await world.connectedTab();
    client.timelines.open("t");
    await world.pass();
    expect(rightsOf(client)).toEqual([1n, 3n, 7n]);

    world.permissions = { c: "9", r: "11", t: "15" };
    socket().say({ ev: "sync", ...world.synced() });
    await world.pass();
    await world.pass();
    expect(rightsOf(client)).toEqual([9n, 11n, 15n]);
    expect(client.state.access.get("r")?.permissions).toBe(11n);
});

test("room permissions are known before it is opened", async () => {
    const world = new World();
    const { client, connect, closeRoom } = await world.tab();
    closeRoom();
    await connect();
    await world.pass();
    expect(client.state.access.get("r") ?? null).toBeNull();
    expect(permissionsIn(client.state, { room: "r" })).toBe(3n);
});

test("old cache without permissions gets them from the server", async () => {
    const world = new World();
    await (await world.connectedTab()).close();
    const stored = JSON.stringify(await world.storage.get("me/directory"));
    expect(stored).toContain("permissions");
    const older = JSON.parse(stored, (name, value) => (name === "permissions" || name === "lists" ? undefined : value));
    await world.storage.set("me/directory", older);

    const { client, room, connect } = await world.tab();
    await client.loaded;
    expect(room()?.name).toBe("general");
    expect(rightsOf(client)).toEqual([undefined, undefined, undefined]);
    await connect();
    expect(rightsOf(client).slice(0, 2)).toEqual([3n, 3n]);
});
