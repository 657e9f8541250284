/** The benchmark's generator is tested against the same file, so that its members do what the SDK does. */

import { expect, test } from "vitest";
import EXPECTED from "./member-requests.json" with { type: "json" };
import { World } from "./world.ts";

test.each([100, 1_500])("member of %i rooms makes the requests that the benchmark makes", async (count) => {
    const made: Record<string, string[]> = {};
    const world = new World();
    world.rooms = Array.from({ length: count - 1 }, (_, at) => ({ id: `room${at}`, name: `room ${at}` }));
    world.log.say("Good evening");
    const record = async (name: keyof typeof EXPECTED, act: () => unknown) => {
        world.requests.length = 0;
        await act();
        await world.pass(60_000);
        made[name] = world.requests.filter((request) => request !== "heartbeat");
    };
    // Like the page, starts background work once the messages are on screen.
    const start = async (isHidden: boolean) => {
        let drawn = () => {};
        const restAfter = new Promise<void>((resolve) => {
            drawn = resolve;
        });
        const tab = await world.tab({ storage: undefined, restAfter }, { isHidden, opensRoom: false });
        let closeRoom = () => {};
        await record(isHidden ? "open_hidden" : "open_looking", async () => {
            await tab.connect();
            closeRoom = tab.client.timelines.open("r");
            await world.pass();
            drawn();
        });
        await record(isHidden ? "resume_hidden" : "resume_looking", () => tab.cut().then(tab.connect));
        return { ...tab, closeRoom };
    };

    (await start(true)).client.stop();
    const { client, socket, closeRoom } = await start(false);
    await record("mark_read", () => client.read("r", world.tell(world.log.say("News")).seq));
    await record("send", () => {
        client.people.type("r");
        client.send("r", "Hello");
    });
    await record("room_renamed", () => {
        world.tell(world.log.add("them", "room.updated", { name: "lobby" }));
        const rooms = [{ id: "r", kind: "text", name: "lobby", permissions: "3" }];
        socket().say({ ev: "sync", lists: [{ community: "c", cursor: "renamed", rooms }] });
    });
    await record("hide", () => client.setHidden(true));
    await record("show", () => client.setHidden(false));
    await record("change_room", () => {
        closeRoom();
        client.timelines.open("room1");
    });
    expect(made).toEqual(EXPECTED);
    expect([client.state.rooms.get().size, client.state.rooms.get().get("r")?.name]).toEqual([count, "lobby"]);
});
