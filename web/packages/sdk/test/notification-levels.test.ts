import { expect, test } from "vitest";
import { Client, type NotificationLevel, NotificationLevels } from "../src/index.ts";
import { FakeSocket, HELLO, ManualTimers, settled } from "./fakes.ts";
import { ME } from "./world.ts";

/** A connected client whose requests about levels wait until the test answers them. */
async function connect() {
    const waiting: { request: string; answer(status: number, body?: object): void }[] = [];
    let socket = new FakeSocket();
    const client = new Client({
        url: "http://node",
        cookies: false,
        timers: new ManualTimers(),
        // The directory is not part of these tests.
        restAfter: new Promise(() => {}),
        makeSocket: () => {
            socket = new FakeSocket();
            socket.answer = () => ({ ok: { session: "S", user: ME, communities: [], rooms: [] } });
            return socket;
        },
        fetch: (address, init) =>
            new Promise((resolve) => {
                const request = [init?.method, new URL(String(address)).pathname, init?.body].join(" ").trim();
                const answer = (status: number, body?: object) =>
                    resolve({ ok: status < 300, status, text: async () => JSON.stringify(body) ?? "" } as Response);
                if (request.includes("notification-level")) waiting.push({ request, answer });
            }),
    });
    client.api.useToken("T");
    client.start();
    const levels = new NotificationLevels(client);
    levels.follow();
    const hello = async () => {
        socket.say(HELLO);
        await settled();
        await settled();
    };
    /** Answers the oldest waiting request and returns it. */
    const answer = async (status: number, body?: object) => {
        await settled();
        const next = waiting.shift();
        next?.answer(status, body);
        await settled();
        return next?.request;
    };
    await hello();
    return {
        client,
        levels,
        answer,
        shown: client.state.notificationLevels.get,
        list: (stored: Record<string, NotificationLevel>) =>
            answer(200, { items: Object.entries(stored).map(([room, level]) => ({ room, level })), next: null }),
        push: (room: string, level: NotificationLevel | null) => socket.say({ ev: "notification_level", room, level }),
        reconnect: async () => {
            socket.lose(1006);
            await settled();
            client.wake();
            await hello();
        },
    };
}

const FORBIDDEN = { error: { code: "forbidden", message: "no", retryable: false } };

test("levels are read after each connection and follow pushes", async () => {
    const { list, push, reconnect, shown } = await connect();
    expect(await list({ a: "none", b: "all" })).toBe("GET /v1/users/@me/notification-levels");
    push("b", null);
    push("c", "all");
    expect(shown()).toEqual({ a: "none", c: "all" });
    await reconnect();
    await list({ c: "none" });
    expect(shown()).toEqual({ c: "none" });
});

test("push during a read overrides the read", async () => {
    const { list, push, shown } = await connect();
    push("a", null);
    push("b", "all");
    await list({ a: "none" });
    expect(shown()).toEqual({ b: "all" });
});

test("optimistic level survives a read and rolls back if refused", async () => {
    const { levels, list, answer, shown } = await connect();
    const refused = levels.set("a", "all").catch(({ code }) => code);
    expect(shown()).toEqual({ a: "all" });
    await list({ a: "none" });
    expect(shown()).toEqual({ a: "all" });
    expect(await answer(403, FORBIDDEN)).toBe('PUT /v1/rooms/a/notification-level {"level":"all"}');
    expect(await refused).toBe("forbidden");
    expect(shown()).toEqual({ a: "none" });
});

test("changes are sent in order, and the last one stays on screen", async () => {
    const { levels, list, answer, push, shown } = await connect();
    await list({});
    const changes = [levels.set("a", "none"), levels.set("a", null)];
    expect(await answer(204)).toMatch(/^PUT/);
    push("a", "none");
    expect(shown()).toEqual({});
    expect(await answer(204)).toBe("DELETE /v1/rooms/a/notification-level");
    push("a", null);
    await Promise.all(changes);
    expect(shown()).toEqual({});
});

test("nothing is shown or sent after a sign-out", async () => {
    const { client, levels, list, answer, shown } = await connect();
    const refused = levels.set("b", "all").catch(({ code }) => code);
    await client.leave();
    await list({ a: "none" });
    expect(await refused).toBe("signed_out");
    expect(await answer(204)).toBeUndefined();
    expect(shown()).toEqual({});
});
