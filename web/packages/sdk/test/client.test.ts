import { expect, test, vi } from "vitest";
import { Client, type ClientOptions, memoryStorage } from "../src/index.ts";
import type { RoomEvent } from "../src/types.ts";
import { FakeSocket, type Frame, HELLO, ManualTimers, settled, wholeList } from "./fakes.ts";
import { Log } from "./log.ts";

const USER = { id: "me", name: "ada", display: "Ada", avatar: null, created_at: HELLO.time };

/** A client, and a server of one room whose answers a test may replace. */
function world(options: Partial<ClientOptions> = {}) {
    const timers = new ManualTimers();
    const log = new Log();
    const sockets: FakeSocket[] = [];
    const answers: Record<string, (frame: Frame) => unknown> = {
        identify: () => ({ ok: { session: "S", user: USER, communities: [], rooms: [] } }),
        sync: () => ({ ok: wholeList({ id: "c" }, [{ id: "r", name: "general", head: log.events.length }]) }),
        resume: () => ({ ok: { session: "S", rooms: {} } }),
        subscribe: () => ({
            ok: { head: log.events.length, read: log.events.length, permissions: "3", members: 2, online: 1 },
        }),
        history: ({ before, after, around }) => ({ ok: log.page({ before, after, around } as object) }),
        send: (frame) => {
            const known = log.events.find((event) => event.key === frame.key);
            const event = known ?? log.say(frame.text as string, "me", frame.key as string);
            if (!known) queueMicrotask(() => socket().say(event));
            return { ok: { seq: event.seq, ts: event.ts, ...(known ? { repeat: true } : {}) } };
        },
    };
    const socket = () => sockets.at(-1) as FakeSocket;
    const client = new Client({
        url: "http://node",
        cookies: false,
        timers,
        now: () => timers.now,
        fetch: async (path) => {
            if (String(path).includes("/messages?")) return new Response(JSON.stringify(log.page()));
            const body = String(path).endsWith("@me")
                ? { ...USER, email: null, owner: false }
                : { items: [], next: null };
            return new Response(JSON.stringify(body));
        },
        makeSocket: () => {
            const made = new FakeSocket();
            made.answer = (frame) => answers[frame.op]?.(frame) ?? { ok: {} };
            sockets.push(made);
            return made;
        },
        ...options,
    });
    client.api.useToken("T");
    const come = async () => {
        socket().say(HELLO);
        await settled();
    };
    const line = () => client.timelines.get("r");
    const texts = () => [...line().messages, ...line().outgoing].map(({ text }) => text);
    const sent = () => sockets.flatMap((made) => made.sent).filter(({ op }) => op === "send");
    return { client, timers, log, sockets, socket, answers, come, line, texts, sent };
}

async function opened(options?: Partial<ClientOptions>) {
    const it = world(options);
    it.client.start();
    it.client.timelines.open("r");
    await it.come();
    await vi.dynamicImportSettled();
    await settled();
    return it;
}

test("retryable send keeps its key and the queue's order", async () => {
    const { client, timers, answers, texts, line, sent } = await opened();
    const send = answers.send as (frame: Frame) => unknown;
    const refusals = ["moving", "busy", "slow_mode"];
    answers.send = (frame) => {
        const code = refusals.shift();
        if (!code) return send(frame);
        return {
            error: { code, message: code, retryable: true, ...(code === "slow_mode" ? { retry_after_ms: 9_000 } : {}) },
        };
    };
    const key = client.send("r", "one");
    client.send("r", "two");
    expect(texts()).toEqual(["one", "two"]);
    await timers.pass(4_000);
    expect(line().outgoing[0]).toMatchObject({ state: "waiting", refusal: { code: "slow_mode" } });
    expect(client.state.slowUntil.get("r")).toBe(line().outgoing[0]?.retryAt);
    await timers.pass(10_000);
    expect(line().outgoing).toEqual([]);
    expect(texts()).toEqual(["one", "two"]);
    expect(sent().map((frame) => frame.key === key)).toEqual([true, true, true, true, false]);
    expect(sent()[1]).toMatchObject({ retry: true });
});

test("refused message can be retried or discarded, and unblocks the queue", async () => {
    const { client, answers, line, texts } = await opened();
    const send = answers.send as (frame: Frame) => unknown;
    answers.send = (frame) =>
        frame.text === "bad"
            ? { error: { code: "blocked_by_automod", message: "No.", retryable: false } }
            : send(frame);
    const key = client.send("r", "bad");
    client.send("r", "good");
    await settled();
    expect(line().outgoing).toMatchObject([{ key, state: "refused", refusal: { code: "blocked_by_automod" } }]);
    answers.send = send;
    client.retry("r", key);
    await settled();
    expect(texts()).toEqual(["good", "bad"]);
});

test("unacknowledged message is resent on reconnect without a duplicate", async () => {
    const { client, timers, socket, answers, come, texts, log, sent } = await opened();
    const send = answers.send as (frame: Frame) => unknown;
    // The server stores the message, but its response is lost.
    answers.send = (frame) => {
        log.say(frame.text as string, "me", frame.key as string);
        return undefined;
    };
    socket().answer = (frame) => answers[frame.op]?.(frame);
    client.send("r", "hello");
    client.send("r", "again");
    socket().lose(1006);
    await settled();
    expect(client.state.connection.get().phase).toBe("waiting");
    expect(client.timelines.get("r").outgoing.every(({ state }) => state === "waiting")).toBe(true);
    answers.send = send;
    await timers.pass(500);
    await come();
    await timers.pass(1_000);
    expect(texts()).toEqual(["hello", "again"]);
    expect(sent().map(({ text }) => text)).toEqual(["hello", "hello", "again"]);
});

test("reload restores messages, drafts and outbox before connecting", async () => {
    const storage = memoryStorage();
    const before = await opened({ storage });
    before.client.send("r", "kept");
    await settled();
    before.socket().lose(1006);
    before.client.send("r", "unsent");
    before.client.drafts.set("r", "half a thou");
    await before.timers.pass(2_000);
    before.client.stop();
    await settled();

    const { client, texts, come, log, timers } = world({ storage });
    log.say("kept", "me", before.log.events[0]?.key);
    client.start();
    client.timelines.open("r");
    await client.loaded;
    await settled();
    expect(texts()).toEqual(["kept", "unsent"]);
    expect(client.state.rooms.get().get("r")?.name).toBe("general");
    expect(client.drafts.of("r").get()).toBe("half a thou");
    await come();
    await timers.pass(2_000);
    expect(client.timelines.get("r").outgoing).toEqual([]);
    expect(texts()).toEqual(["kept", "unsent"]);

    await client.signOut();
    expect(await storage.entries("")).toEqual([]);
    expect(client.state.rooms.get().size).toBe(0);
});

test("switching accounts clears the previous account's data", async () => {
    const storage = memoryStorage();
    const before = await opened({ storage });
    before.client.drafts.set("r", "secret");
    await before.timers.pass(2_000);
    before.client.stop();
    const { client, answers, come } = world({ storage });
    answers.identify = () => ({ ok: { session: "S", user: { ...USER, id: "other" }, communities: [], rooms: [] } });
    await client.loaded;
    client.start();
    await come();
    expect(client.drafts.of("r").get()).toBe("");
    expect(await storage.entries("me/")).toEqual([]);
});

test("client works with full or blocked storage", async () => {
    const no = () => Promise.reject(new Error("QuotaExceededError"));
    const { client, texts } = await opened({ storage: { get: no, entries: no, set: no, clear: no } });
    client.drafts.set("r", "text");
    client.send("r", "hello");
    await settled();
    client.save();
    expect([texts(), client.drafts.of("r").get()]).toEqual([["hello"], "text"]);
    await client.signOut();
});

test("room is reloaded after a large gap or a restore", async () => {
    const { client, log, socket, answers, timers, come, texts } = await opened();
    for (const text of ["a", "b"]) socket().say(log.say(text));
    expect(texts()).toEqual(["a", "b"]);
    log.events.length = 1;
    answers.resume = () => ({ ok: { session: "S", rooms: { r: { head: 1, gap: true } } } });
    answers.subscribe = () => ({ ok: { head: 1, read: 1, permissions: "3", members: 2, online: 1, gap: true } });
    socket().lose(1012);
    await timers.pass(500);
    await come();
    expect([texts(), client.timelines.get("r").applied]).toEqual([["a"], 1]);
});

test("keys use server time despite local clock skew", async () => {
    const { client } = await opened();
    const key = client.send("r", "hello");
    const stamped = Number.parseInt(key.replace("-", "").slice(0, 12), 16);
    expect(Math.abs(stamped - Date.parse(HELLO.time))).toBeLessThan(1_000);
});

test("date and the first unread message are found in a few requests", async () => {
    const { client, log, sockets } = await opened();
    for (let count = 0; count < 5_000; count++) log.say(`${count}`);
    // Compute the messages once, not for each page.
    vi.spyOn(log, "messages").mockReturnValue(log.messages());
    const wanted = log.events[3_210];
    const asked = () => sockets.flatMap((made) => made.ops()).filter((op) => op === "history").length;
    const before = asked();
    expect(await client.timelines.loadDate("r", new Date(wanted?.ts ?? ""))).toBe(3_211);
    expect(asked() - before).toBeLessThan(8);
    expect(client.timelines.get("r").messages.some(({ seq }) => seq === 3_211)).toBe(true);
    expect(await client.timelines.loadDate("r", new Date("2040-01-01"))).toBeNull();
    expect(await client.timelines.loadDate("r", new Date(0))).toBe(1);
    client.state.changeRoom("r", (room) => ({ ...room, read: 100 }));
    expect(await client.timelines.loadUnread("r")).toBe(101);
});

test("server version change marks the page as outdated", async () => {
    const { client, socket } = await opened();
    for (const [version, isOutdated] of [
        ["0.1.0", false],
        ["0.2.0", true],
        ["0.1.0", true],
    ]) {
        socket().lose(4012);
        client.wake();
        socket().say({ ...HELLO, version });
        await settled();
        expect(client.state.connection.get().isOutdated).toBe(isOutdated);
    }
});

test("mention counts until it is edited out or deleted", async () => {
    const { client, log, socket } = await opened();
    const unread = () => {
        const { read, head, mentions } = client.state.rooms.get().get("r") ?? { read: 0, head: 0, mentions: 0 };
        return [head > read, mentions];
    };
    const tell = async (event: RoomEvent) => {
        socket().say(event);
        await settled();
    };
    const mentions = { users: ["me"], roles: [], everyone: false };
    const edit = (target: number, named: boolean) =>
        log.add("them", "message.edited", { target, text: "x", mentions: { ...mentions, users: named ? ["me"] : [] } });
    const { seq } = log.say("read");
    await tell(log.events[seq - 1] as RoomEvent);
    client.read("r", seq);
    expect(unread()).toEqual([false, 0]);
    await tell(edit(seq, true));
    expect(unread()).toEqual([true, 1]);
    await tell(edit(seq, true));
    expect(unread()).toEqual([true, 1]);
    const named = log.add("them", "message.created", { text: "hi", files: [], mentions }, "k");
    await tell(named);
    expect(unread()).toEqual([true, 2]);
    await tell(edit(named.seq, false));
    expect(unread()).toEqual([true, 1]);
    await tell(edit(named.seq, true));
    await tell(log.add("them", "message.deleted", { target: named.seq }));
    expect(unread()).toEqual([true, 1]);
});
