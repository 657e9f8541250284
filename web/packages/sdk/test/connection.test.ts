import { expect, test, vi } from "vitest";
import { backoffMs } from "../src/backoff.ts";
import { afterClose, Connection } from "../src/connection.ts";
import { Refusal } from "../src/refusal.ts";
import { FakeSocket, type Frame, HELLO, ManualTimers, settled } from "./fakes.ts";

const identified = { session: "S", user: { id: "me" }, communities: [], rooms: [] };

function world({ tokenLeftMs = 100_000 } = {}) {
    const timers = new ManualTimers();
    const sockets: FakeSocket[] = [];
    const on = {
        phase: vi.fn(),
        hello: vi.fn(),
        time: vi.fn(),
        identified: vi.fn(),
        resumed: vi.fn(),
        push: vi.fn(),
        ended: vi.fn(),
    };
    const token = vi.fn(async (_: boolean) => "T");
    const connection = new Connection({
        url: "ws://node/v1/ws",
        token,
        tokenLeftMs: () => tokenLeftMs,
        cursors: () => ({ room: 7 }),
        sync: () => ({ cursors: { c: "C" } }),
        on,
        random: () => 0.5,
        timers,
        makeSocket: () => {
            const socket = new FakeSocket();
            socket.answer = ({ op }: Frame) => {
                if (op === "identify") return { ok: identified };
                if (op === "resume") return { ok: { session: "S2", rooms: {} } };
                return ["sync", "heartbeat", "reauth"].includes(op) ? { ok: {} } : undefined;
            };
            sockets.push(socket);
            return socket;
        },
    });
    const socket = () => sockets.at(-1) as FakeSocket;
    const come = async () => {
        socket().say(HELLO);
        await settled();
    };
    return { timers, sockets, on, token, connection, socket, come };
}

test("closing socket sends nothing, and its close fails the request", async () => {
    const { socket, come, connection } = world();
    await come();
    socket().readyState = 2;
    const asked = connection.request("read", {});
    expect(socket().ops()).toEqual(["identify", "sync"]);
    socket().lose(1006);
    await expect(asked).rejects.toMatchObject({ code: "disconnected" });
});

test("connection identifies, then resumes with cursors after a disconnect", async () => {
    const { timers, socket, come, on, connection } = world();
    await come();
    expect(connection.isReady).toBe(true);
    expect(on.identified).toHaveBeenCalledWith(identified, {});
    socket().lose(1006);
    expect(connection.isReady).toBe(false);
    await timers.pass(250);
    await come();
    expect(socket().sent[0]).toMatchObject({ op: "resume", session: "S", cursors: { room: 7 }, token: "T" });
    expect(on.resumed).toHaveBeenCalledOnce();
});

test("`sync` is pipelined, and pushes wait for its response", async () => {
    const { socket, come, on, connection } = world();
    socket().answer = null;
    await come();
    expect(socket().sent).toMatchObject([
        { op: "identify", intents: expect.arrayContaining(["unread", "sync"]) },
        { op: "sync", cursors: { c: "C" } },
    ]);
    socket().say({ re: 1, ok: identified });
    await settled();
    expect(connection.isReady).toBe(false);
    socket().say({ re: 2, ok: {} });
    socket().say({ ev: "sync", left: ["c"] });
    await settled();
    expect(on.push.mock.invocationCallOrder[0]).toBeGreaterThan(on.identified.mock.invocationCallOrder[0] ?? Infinity);
});

test("unsupported `sync` reconnects with backoff", async () => {
    const { timers, socket, come, on } = world();
    const error = { code: "bad_request", message: "unknown op", retryable: false };
    for (const ms of [250, 500]) {
        socket().answer = ({ op }) => (op === "sync" ? { error } : { ok: identified });
        await come();
        expect([socket().closed, on.phase.mock.lastCall]).toEqual([true, ["waiting", ms]]);
        await timers.pass(ms);
    }
    await come();
    expect(on.identified).toHaveBeenCalledOnce();
});

test.each([4007, 4011, 4001])("close code %i starts a new session", async (code) => {
    const { timers, socket, come } = world();
    await come();
    socket().lose(code);
    await timers.pass(250);
    await come();
    expect(socket().ops()[0]).toBe("identify");
});

test("expired token is renewed; repeated rejection ends the session", async () => {
    const { timers, socket, come, token, on } = world();
    await come();
    socket().lose(4005);
    await timers.pass(250);
    await come();
    expect(token).toHaveBeenLastCalledWith(true);
    socket().lose(4004);
    await timers.pass(3_000);
    socket().lose(4004);
    await timers.pass(3_000);
    expect(on.ended).not.toHaveBeenCalled();
    socket().lose(4004);
    expect(on.ended).toHaveBeenCalledOnce();
});

test("remote sign-out is final unless another tab has signed in", async () => {
    const { timers, socket, token, come, on } = world();
    await come();
    socket().lose(4010);
    await timers.pass(250);
    await come();
    expect([token.mock.lastCall, socket().ops()[0]]).toEqual([[true], "identify"]);
    token.mockRejectedValue(Refusal.signedOut());
    socket().lose(4010);
    await timers.pass(500);
    await come();
    expect(on.ended.mock.calls[0]?.[0].code).toBe("signed_out");
});

test("requests reject on socket close and on refusal", async () => {
    const { socket, come, connection } = world();
    await come();
    const refused = connection.request("send", {});
    const error = { code: "slow_mode", message: "Wait.", retryable: true, retry_after_ms: 5 };
    socket().say({ re: socket().sent.at(-1)?.id, error });
    await expect(refused).rejects.toMatchObject({ code: "slow_mode", retryAfterMs: 5 });
    const asked = connection.request("send", {});
    socket().lose(1006);
    await expect(asked).rejects.toMatchObject({ code: "disconnected", retryable: true });
});

test("in-flight requests are capped at 24, except heartbeats", async () => {
    const { socket, come, connection } = world();
    await come();
    const before = socket().sent.length;
    for (let at = 0; at < 30; at++) connection.request("typing", { at }).catch(() => {});
    expect(socket().sent.length - before).toBe(24);
    connection.wake();
    expect(socket().sent.at(-1)?.op).toBe("heartbeat");
    socket().say({ re: socket().sent[before]?.id, ok: {} });
    expect(socket().sent.filter(({ op }) => op === "typing").length).toBe(24);
    socket().say({ re: socket().sent[before + 1]?.id, ok: {} });
    expect(socket().sent.at(-1)).toMatchObject({ op: "typing", at: 24 });
});

test("missed heartbeat drops a dead connection", async () => {
    const { timers, socket, sockets, come } = world();
    await come();
    socket().answer = null;
    await timers.pass(30_000 + 15_000);
    expect(sockets[0]?.closed).toBe(true);
    expect(sockets.length).toBeGreaterThan(1);
});

test("waking from sleep probes the connection and resumes", async () => {
    const { timers, socket, sockets, come, connection } = world();
    await come();
    socket().answer = null;
    timers.sleep(8 * 3_600_000);
    connection.wake();
    await timers.pass(6_000);
    expect(sockets.length).toBe(2);
    await come();
    expect(socket().ops()[0]).toBe("resume");
});

test("missing or malformed responses cause a reconnect", async () => {
    const { timers, socket, sockets, come } = world();
    await timers.pass(6_000);
    expect(sockets.length).toBe(2);
    for (const nonsense of ["<html>", "null", "[1]", "7"]) {
        const count = sockets.length;
        socket().say(nonsense);
        await timers.pass(4_500);
        expect(sockets.length).toBe(count + 1);
    }
    await come();
    socket().say({ ev: "news of a later release", data: 1 });
    expect(socket().closed).toBe(false);
});

test("draining or overloaded server sets the reconnect delay", async () => {
    const { timers, socket, sockets, come, token } = world();
    await come();
    socket().say({ ev: "reconnect", after_ms: 3_000 });
    socket().lose(4012);
    await timers.pass(2_900);
    expect(sockets.length).toBe(1);
    const busy = new Refusal({ code: "rate_limited", message: "", retryable: true, retry_after_ms: 7_000 });
    token.mockRejectedValueOnce(busy);
    await timers.pass(200);
    expect(sockets.length).toBe(2);
    await come();
    await timers.pass(6_900);
    expect(sockets.length).toBe(2);
    await timers.pass(200);
    expect(sockets.length).toBe(3);
});

test("frames that would close the connection are not sent", async () => {
    const { socket, come, connection } = world();
    await come();
    await expect(connection.request("send", { text: "語".repeat(50_000) })).rejects.toMatchObject({
        code: "too_large",
    });
    connection.request("send", { text: "half of \ud83e" }).catch(() => {});
    expect(socket().sent.at(-1)?.text).toBe("half of \ufffd");
});

test("backoff grows across short-lived connections", async () => {
    const { timers, socket, come, on } = world();
    const waits: number[] = [];
    for (let round = 0; round < 4; round++) {
        await come();
        socket().lose(1006);
        waits.push(on.phase.mock.calls.at(-1)?.[1]);
        await timers.pass(waits.at(-1) ?? 0);
    }
    expect(waits).toEqual([250, 500, 1_000, 2_000]);
});

test("token is renewed at four fifths of its lifetime", async () => {
    const { timers, socket, come } = world();
    await come();
    await timers.pass(81_000);
    expect(socket().ops()).toContain("reauth");
});

test("frames from a replaced socket are ignored", async () => {
    const { timers, sockets, socket, come, on } = world();
    await come();
    socket().lose(1006);
    await timers.pass(250);
    sockets[0]?.say({ ev: "room", seq: 1 });
    sockets[0]?.lose(4010);
    expect([on.push.mock.calls.length, on.ended.mock.calls.length]).toEqual([0, 0]);
});

test("backoff doubles up to 30 s, and close codes select the recovery", () => {
    expect([0, 1, 2, 20].map((attempt) => backoffMs(attempt, () => 1))).toEqual([500, 1_000, 2_000, 30_000]);
    expect([4008, 4009, 4012, 1006].map(afterClose)).toEqual([{}, {}, {}, {}]);
    expect(afterClose(4005)).toEqual({ renewToken: true });
});

test("hello timeout starts at 5 s and grows", async () => {
    const { timers, sockets } = world();
    await timers.pass(6_000);
    expect(sockets).toHaveLength(2);
    await timers.pass(6_000);
    expect(sockets).toHaveLength(3);
    await timers.pass(8_000);
    expect(sockets).toHaveLength(3);
});
