/** The steps of the scenarios. They make the requests that the web client makes. */

import { randomInt, randomUUID } from "node:crypto";
import { readFileSync } from "node:fs";
import { Connection } from "./connection.mjs";

/**
 * @typedef {import("./connection.mjs").Metrics} Metrics
 * @typedef {object} User A virtual user's context.
 * @property {Record<string, string>} vars
 * @property {Connection} connection
 * @property {string} session
 * @property {Record<string, string>} cursors Those of `sync`.
 * @property {number[]} seqs The room's head when it was opened, then each event received.
 * @typedef {(user: User, metrics: Metrics) => Promise<void>} Step
 */

const { accounts, password, room, words } = JSON.parse(readFileSync(process.env.HUBBUB_FIXTURE ?? "", "utf8"));
const INTENTS = ["messages", "reactions", "members", "typing", "presence", "unread", "sync"];
let arrivals = randomInt(accounts.length);

/** @type {Step} */
export const chooseAccount = async ({ vars }) => {
    Object.assign(vars, accounts[arrivals++ % accounts.length], { password, room });
};

/** @type {Step} */
export const chooseWord = async ({ vars }) => {
    vars.word = words[randomInt(words.length)];
};

/** @type {Step} */
const connect = async (user, metrics) => {
    user.connection = new Connection(user.vars.target, metrics, (frame) => {
        if (frame.ev !== "room" || frame.room !== room) return;
        user.seqs.push(frame.seq);
        const sentAt = Number.parseInt(frame.data.text, 10);
        if (sentAt) metrics.emit("histogram", "hubbub.delivery", Date.now() - sentAt);
    });
    await user.connection.next("hello", (frame) => frame.ev === "hello");
};

/** @type {Step} */
const sync = async (user) => {
    const { lists } = await user.connection.request("sync", { cursors: user.cursors });
    for (const { community, cursor } of lists) user.cursors[community ?? "conversations"] = cursor;
};

/** @type {Step} */
export const open = async (user, metrics) => {
    const begun = performance.now();
    Object.assign(user, { seqs: [], cursors: {} });
    await connect(user, metrics);
    const identity = { token: user.vars.token, device: "Artillery", intents: INTENTS };
    user.session = (await user.connection.request("identify", identity)).session;
    await sync(user, metrics);
    user.seqs.unshift((await user.connection.request("subscribe", { room })).head);
    await user.connection.request("history", { room });
    metrics.emit("histogram", "hubbub.open", performance.now() - begun);
};

/** @type {Step} */
export const say = async ({ connection, seqs }) => {
    await connection.request("typing", { room });
    const text = `${Date.now()} ${words[randomInt(words.length)]}`;
    const { seq } = await connection.request("send", { room, key: randomUUID(), text });
    if (!seqs.includes(seq)) await connection.next("delivery", () => seqs.includes(seq));
};

/** @type {Step} */
export const resume = async (user, metrics) => {
    const begun = performance.now();
    await connect(user, metrics);
    const { connection, vars, session, seqs } = user;
    const [resumed] = await Promise.all([
        connection.request("resume", { token: vars.token, session, cursors: { [room]: seqs.at(-1) } }),
        connection.next("end of the replay", (frame) => frame.ev === "resumed"),
        sync(user, metrics),
    ]);
    user.session = resumed.session;
    metrics.emit("histogram", "hubbub.reconnect", performance.now() - begun);
};

/** @type {Step} */
export const close = async ({ connection, seqs }) => {
    connection.close();
    if (seqs.some((seq, at) => seq !== seqs[0] + at)) throw new Error("events were missed, repeated or reordered");
};
