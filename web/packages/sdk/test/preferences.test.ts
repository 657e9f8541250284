import { expect, test } from "vitest";
import { NotificationLevels } from "../src/index.ts";
import { World } from "./world.ts";

test("preferences come with sync, and are kept for a resume that finds them unchanged", async () => {
    const world = new World();
    Object.assign(world.preferences, { notification_levels: [{ room: "r", level: "none" }] });
    const { client, cut, connect, socket } = await world.connectedTab();
    new NotificationLevels(client).follow();
    await world.pass();
    expect(client.state.notificationLevels.get()).toEqual({ r: "none" });

    // The level is changed, and changed back while the client is away.
    socket().say({ ev: "notification_level", room: "r", level: null });
    expect([client.state.preferences.get(), client.state.notificationLevels.get()]).toEqual([null, {}]);
    await cut();
    await connect();
    expect(world.frames.filter(({ op }) => op === "sync").map((frame) => frame.preferences)).toEqual(["", "P"]);
    expect(client.state.notificationLevels.get()).toEqual({ r: "none" });
    expect(world.requests.filter((request) => request.includes("@me"))).toEqual([]);
});

test("followed thread is listed when it is unread, and is read once another device has read it", async () => {
    const world = new World();
    world.preferences.followed_threads = ["t"];
    Object.assign(world.thread, { head: 3, read: 1 });
    const { room, cut, connect } = await world.connectedTab();
    await expect.poll(() => room("t")).toMatchObject({ name: "Tides", head: 3, read: 1 });
    await cut();
    world.thread.read = 3;
    await connect();
    expect(room("t")).toMatchObject({ head: 3, read: 3 });
});
