// @vitest-environment node
/** Against a real node: `HUBBUB_BIN=../target/debug/hubbub npm run test:node`. */

import { execFile, spawn } from "node:child_process";
import { mkdir, mkdtemp, readFile, rm, symlink, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
// @ts-expect-error plain JavaScript, shared with the journeys
import { PASSWORD, startNode, until } from "../../../e2e/node.mjs";
import {
    Client,
    createCommunity,
    joinCommunity,
    listMembers,
    newKey,
    type Page,
    type RoomEvent,
    readDoctor,
    readNodes,
    type Socket,
} from "../src/index.ts";
import { differencesOf, OPS } from "./contract.ts";

const binary = process.env.HUBBUB_BIN;
if (!binary) throw new Error("set HUBBUB_BIN to the program of a node, such as ../target/debug/hubbub");
const home = new URL("../../..", import.meta.url).pathname;

/** Makes each request but `identify`, `resume` and `sync`. Changes are made twice, since a repeat has its own answer. */
async function makeEveryRequest(client: Client, room: string, me: string): Promise<void> {
    const { seq } = await client.request("send", { room, key: newKey(Date.now()), text: "Spring tide" });
    await client.request("thread", { room, seq });
    for (const op of ["edit", "react", "unreact", "pin", "unpin"]) {
        for (const _ of ["first", "repeat"]) await client.request(op, { room, seq, emoji: "👍", text: "Neap tide" });
    }
    for (const op of ["heartbeat", "subscribe", "history", "typing", "unsubscribe"]) await client.request(op, { room });
    await client.request("visibility", { hidden: false });
    await client.request("read", { room, seq });
    await client.request("reauth", { token: await client.api.token() });
    await client.request("presence", { status: "invisible", text: "Sailing" });
    await client.request("watch", { users: [me] });
    await client.request("search", { q: "boots", counts: true });
    await client.request("search", { q: "bootz" });
    await client.request("delete", { room, seq });
}

describe("against a node", () => {
    // biome-ignore lint/suspicious/noExplicitAny: plain JavaScript
    let node: any;
    let ada: Client;
    let bob: Client;
    let room: string;

    beforeAll(async () => {
        node = await startNode({ binary, port: 27_000 + (process.pid % 500) });
        [ada, bob] = ["ada", "bob"].map((device) => new Client({ url: node.url, device })) as [Client, Client];
        await ada.api.setUp({ token: node.setupToken, name: "ada", password: PASSWORD, display: "Ada" });
        await bob.api.register({ name: "bob", password: PASSWORD, display: "Bob" });
        const community = await createCommunity(ada.api, { name: "Sea", public: true });
        const joined = await joinCommunity(bob.api, community.id);
        room = joined.rooms[0]?.id ?? "";
        for (const client of [ada, bob]) {
            client.start();
            await client.ready();
            client.timelines.open(room);
            await until(() => client.timelines.get(room).loaded);
        }
    }, 30_000);

    afterAll(async () => {
        ada?.stop();
        bob?.stop();
        await node?.stop();
    });

    const texts = (client: Client) => client.timelines.get(room).messages.map(({ text }) => text);

    test("messages, reactions and reply counts reach the other user", async () => {
        ada.send(room, "hello");
        await until(() => texts(bob).includes("hello"));
        const message = bob.timelines.get(room).messages.at(-1);
        const seq = message?.seq ?? 0;
        await bob.react(room, seq, "👍");
        await until(() => ada.timelines.get(room).messages.at(-1)?.reactions[0]?.count === 1);
        const thread = await bob.thread(room, seq);
        await until(() => ada.timelines.get(room).messages.at(-1)?.thread);
        bob.timelines.open(thread.room);
        bob.send(thread.room, "one reply");
        for (const client of [ada, bob]) {
            await until(() => client.timelines.get(room).messages.at(-1)?.thread?.replies === 1);
        }
    });

    test("conversation is named after its people, and a mentioned person is notified", async () => {
        const me = ada.state.me.get()?.id ?? "";
        const told: string[] = [];
        ada.on("notify", ({ reason }) => told.push(reason));
        const direct = await bob.openDirect([me]);
        bob.send(direct, "psst");
        bob.send(room, `<@${me}> look`);
        await until(() => told.includes("mention") && told.includes("dm"));
        await until(() => ada.state.rooms.get().get(direct)?.name === "Bob");
        expect(bob.state.rooms.get().get(direct)).toMatchObject({ name: "Ada", people: [me] });
        await until(() => ada.state.rooms.get().get(room)?.mentions === 1);
        ada.read(room, ada.timelines.get(room).applied);
        expect(ada.state.rooms.get().get(room)?.mentions).toBe(0);
    });

    test("mention in a thread is known live, in a new session and after a resume", async () => {
        const me = ada.state.me.get()?.id ?? "";
        const { seq } = await bob.request<{ seq: number }>("send", { room, key: newKey(Date.now()), text: "Tides" });
        const { room: thread } = await bob.thread(room, seq, "High water");
        const mention = () => bob.request("send", { room: thread, key: newKey(Date.now()), text: `<@${me}> boots` });
        const entry = (client: Client) => client.state.rooms.get().get(thread);
        let line: WebSocket | undefined;
        const makeSocket = (url: string) => {
            line = new WebSocket(url, "hubbub.v1.json");
            return line as unknown as Socket;
        };
        // No timer fires, so it stays disconnected until it is woken.
        const away = new Client({ url: node.url, makeSocket, timers: { set: () => 0, clear() {} } });
        const fresh = new Client({ url: node.url });
        try {
            await away.signIn({ name: "ada", password: PASSWORD });
            await away.ready();
            line?.close(4900);
            await until(() => away.state.connection.get().phase === "waiting");
            await mention();
            await fresh.signIn({ name: "ada", password: PASSWORD });
            away.wake();
            for (const client of [ada, fresh, away]) {
                await until(() => entry(client)?.mentions === 1);
                expect(entry(client)).toMatchObject({ kind: "thread", name: "High water", parent: { room, seq } });
            }
            await mention();
            for (const client of [ada, fresh, away]) await until(() => entry(client)?.mentions === 2);
            ada.read(thread, entry(ada)?.head ?? 0);
            for (const client of [ada, fresh, away]) await until(() => entry(client)?.mentions === 0);
        } finally {
            away.stop();
            fresh.stop();
        }
    }, 60_000);

    test("edit whose answer is lost in a disconnect is applied once", async () => {
        const { seq } = await ada.request<{ seq: number }>("send", { room, key: newKey(Date.now()), text: "tpyo" });
        const makeSocket = (url: string) => {
            const line = new WebSocket(url, "hubbub.v1.json");
            const send = line.send.bind(line);
            line.send = (frame) => {
                send(frame);
                if (!String(frame).includes('"op":"edit"')) return;
                line.onmessage = null;
                void until(() => texts(bob).includes("typo")).then(() => line.close(4900));
            };
            return line as unknown as Socket;
        };
        const unlucky = new Client({ url: node.url, makeSocket });
        try {
            await unlucky.signIn({ name: "ada", password: PASSWORD });
            await unlucky.ready();
            await unlucky.edit(room, seq, "typo");
            const { items } = await ada.api.call<Page<RoomEvent>>("GET", `/v1/rooms/${room}/events?after=${seq}`);
            expect(items.map(({ type }) => type)).toEqual(["message.edited"]);
        } finally {
            unlucky.stop();
        }
    }, 60_000);

    test("messages written while the node is down arrive once and in order after its restart", async () => {
        await node.kill();
        await until(() => ada.state.connection.get().phase === "waiting");
        for (const text of ["one", "two", "three"]) ada.send(room, text);
        expect(ada.timelines.get(room).outgoing.length).toBe(3);
        await node.restart();
        ada.wake();
        bob.wake();
        await until(() => texts(bob).at(-1) === "three", 60_000);
        expect(texts(bob).slice(-3)).toEqual(["one", "two", "three"]);
        await until(() => ada.timelines.get(room).outgoing.length === 0);
        expect(texts(ada)).toEqual(texts(bob));
    }, 120_000);

    test("typed calls return what their types declare", async () => {
        const community = ada.state.rooms.get().get(room)?.community ?? "";
        const { items } = await listMembers(ada.api, community, { q: "bo" });
        expect(items.map(({ user }) => user.display)).toEqual(["Bob"]);
        expect((await readNodes(ada.api)).items[0]).toMatchObject({ this: true, connections: expect.any(Number) });
        expect((await readDoctor(ada.api)).findings.length).toBeGreaterThan(3);
    });

    test("responses match the contract's schemas", async () => {
        const answers: [op: string, answer: unknown][] = [];
        let line: WebSocket | undefined;
        const makeSocket = (url: string) => {
            line = new WebSocket(url, "hubbub.v1.json");
            const ops = new Map<number, string>();
            const send = line.send.bind(line);
            line.send = (frame) => {
                const { id, op } = JSON.parse(String(frame));
                ops.set(id, op);
                send(frame);
            };
            line.addEventListener("message", ({ data }) => {
                const { re, ok } = JSON.parse(data);
                if (ok) answers.push([ops.get(re) ?? "", ok]);
            });
            return line as unknown as Socket;
        };
        const client = new Client({ url: node.url, makeSocket });
        try {
            const { user } = await client.signIn({ name: "ada", password: PASSWORD });
            await client.ready();
            await makeEveryRequest(client, room, user.id);
            line?.close(4900);
            await until(() => answers.some(([op]) => op === "resume"));
        } finally {
            client.stop();
        }
        expect(new Set(answers.map(([op]) => op))).toEqual(new Set(OPS));
        expect([...new Set(answers.flatMap(([op, answer]) => differencesOf(op, answer)))]).toEqual([]);
    }, 60_000);

    test("README example replies to a message", async () => {
        const folder = await mkdtemp(join(tmpdir(), "hubbub-sdk-"));
        const scope = join(folder, "node_modules/@hubbub/sdk");
        await promisify(execFile)("npx", ["tsc", "-p", "packages/sdk", "--outDir", join(scope, "dist")], { cwd: home });
        await mkdir(scope, { recursive: true });
        await symlink(join(home, "packages/sdk/package.json"), join(scope, "package.json"));
        const readme = await readFile(join(home, "packages/sdk/README.md"), "utf8");
        await writeFile(join(folder, "echo.mjs"), readme.match(/```js\n([\s\S]*?)```/)?.[1] ?? "");
        const bot = spawn(
            process.execPath,
            ["--preserve-symlinks", "--experimental-websocket", "echo.mjs", node.url, "bob", PASSWORD],
            { cwd: folder, stdio: ["ignore", "pipe", "inherit"] },
        );
        try {
            await new Promise((resolve, reject) => {
                bot.stdout.once("data", resolve);
                bot.once("exit", (code) => reject(new Error(`the example ended with ${code}`)));
            });
            ada.send(room, "echo over the water");
            await until(() => texts(ada).at(-1) === "over the water");
        } finally {
            bot.kill();
            await rm(folder, { recursive: true });
        }
    }, 120_000);
});
