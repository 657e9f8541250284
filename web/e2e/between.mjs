/**
 * Stands between a page and a node, and makes trouble when it is told to: slow answers, other answers, none at all.
 *
 * `trouble` says what is wrong now; an empty one hands everything on as it is.
 */

import { createHash } from "node:crypto";
import { createServer, request } from "node:http";
import { connect } from "node:net";
import { withDeadline } from "./deadline.mjs";

/** What every answer of a node carries, and journeys look for. */
const SAFE = { "x-content-type-options": "nosniff", "content-security-policy": "frame-ancestors 'none'" };

const sleep = (ms) => new Promise((resolve) => setTimeout(resolve, ms));

/**
 * @typedef {object} Trouble
 * @property {number} [delayMs] how long each answer and each frame of the node is held back
 * @property {(path: string, method: string) => { status?: number, headers?: object, body?: string } | undefined} [answer]
 *   answers in place of the node
 * @property {(value: any, path: string) => any} [json] changes what the node answers
 * @property {(frame: any) => any} [frame] changes what the node says on the WebSocket; nothing keeps it back
 * @property {"mute" | "refuse" | number} [socket] accepts sockets and says nothing, refuses them, or closes with a code
 */

export async function standBetween({ url }, port) {
    const node = new URL(url);
    const own = `http://127.0.0.1:${port}`;
    const open = new Set();
    /** @type {{ trouble: Trouble }} */
    const between = { trouble: {} };
    const onward = (headers) => ({ ...headers, host: node.host, ...(headers.origin ? { origin: node.origin } : {}) });

    const server = createServer(async (asked, answer) => {
        const { answer: instead, json, delayMs = 0 } = between.trouble;
        if (delayMs) await sleep(delayMs);
        const other = instead?.(asked.url, asked.method);
        if (other) {
            answer.writeHead(other.status ?? 200, { "content-type": "text/html", ...SAFE, ...other.headers });
            answer.end(other.body ?? "");
            return;
        }
        const { method, url: path } = asked;
        const headers = { ...onward(asked.headers), ...(json ? { "accept-encoding": "identity" } : {}) };
        const sent = request({ host: node.hostname, port: node.port, method, path, headers }, async (told) => {
            if (!json || !told.headers["content-type"]?.includes("json")) {
                answer.writeHead(told.statusCode, told.headers);
                told.pipe(answer);
                return;
            }
            const parts = [];
            for await (const part of told) parts.push(part);
            const body = Buffer.from(JSON.stringify(json(JSON.parse(Buffer.concat(parts)), path)));
            answer.writeHead(told.statusCode, { ...told.headers, "content-length": body.length });
            answer.end(body);
        });
        sent.on("error", () => answer.destroy());
        asked.pipe(sent);
    });

    server.on("upgrade", (asked, socket) => {
        const { socket: how } = between.trouble;
        if (how === "refuse") return socket.end("HTTP/1.1 503 Service Unavailable\r\nretry-after: 1\r\n\r\n");
        if (how !== undefined) {
            socket.write(accepted(asked.headers["sec-websocket-key"]));
            if (how !== "mute") close(socket, how);
            return;
        }
        const { "sec-websocket-extensions": _, ...headers } = onward(asked.headers);
        const lines = Object.entries(headers).map(([name, value]) => `${name}: ${value}\r\n`);
        const far = connect(Number(node.port), node.hostname);
        far.write(`GET ${asked.url} HTTP/1.1\r\n${lines.join("")}\r\n`);
        socket.pipe(far);
        far.on("data", reader(socket, between));
        for (const [end, other] of [
            [far, socket],
            [socket, far],
        ]) {
            end.on("error", () => other.destroy());
            end.on("close", () => other.end());
        }
    });
    server.on("connection", (socket) => {
        open.add(socket);
        socket.on("error", () => {});
        socket.on("close", () => open.delete(socket));
    });

    const back = () => new Promise((resolve) => server.listen(port, "127.0.0.1", resolve));
    const leave = () => {
        const closed = new Promise((resolve) => server.close(resolve));
        for (const socket of open) socket.destroy();
        return withDeadline("the proxy closes", closed);
    };
    await back();
    return Object.assign(between, {
        url: own,
        leave,
        back,
        cut: () => open.forEach((socket) => void socket.destroy()),
    });
}

function accepted(key) {
    const proof = createHash("sha1").update(`${key}258EAFA5-E914-47DA-95CA-C5AB0DC85B11`).digest("base64");
    const headers = ["Upgrade: websocket", "Connection: Upgrade", `Sec-WebSocket-Accept: ${proof}`];
    return ["HTTP/1.1 101 Switching Protocols", ...headers, "Sec-WebSocket-Protocol: hubbub.v1.json", "", ""].join(
        "\r\n",
    );
}

function close(socket, code) {
    socket.write(Buffer.from([0x88, 2, code >> 8, code & 0xff]));
}

function framed(text) {
    const body = Buffer.from(text);
    const head = Buffer.alloc(body.length < 126 ? 2 : body.length < 65_536 ? 4 : 10);
    head[0] = 0x81;
    head[1] = head.length === 2 ? body.length : head.length === 4 ? 126 : 127;
    if (head.length === 4) head.writeUInt16BE(body.length, 2);
    if (head.length === 10) head.writeBigUInt64BE(BigInt(body.length), 2);
    return Buffer.concat([head, body]);
}

/** Hands on what the node sends, frame by frame after its first answer. */
function reader(socket, between) {
    let rest = Buffer.alloc(0);
    let isOpen = false;
    const pass = async (part, isText) => {
        const { delayMs = 0, frame } = between.trouble;
        if (delayMs) await sleep(delayMs);
        if (!isText || !frame) return void socket.write(part.whole);
        for (const told of [frame(JSON.parse(part.body))].flat()) {
            if (told !== undefined) socket.write(framed(typeof told === "string" ? told : JSON.stringify(told)));
        }
    };
    return (data) => {
        rest = Buffer.concat([rest, data]);
        if (!isOpen) {
            const end = rest.indexOf("\r\n\r\n");
            if (end < 0) return;
            isOpen = true;
            socket.write(rest.subarray(0, end + 4));
            rest = rest.subarray(end + 4);
        }
        for (let part = first(rest); part; part = first(rest)) {
            rest = rest.subarray(part.whole.length);
            void pass(part, (part.whole[0] & 0x0f) === 1);
        }
    };
}

/** The first whole frame in `data`; a node masks none. */
function first(data) {
    if (data.length < 2) return null;
    const short = data[1] & 0x7f;
    const from = short < 126 ? 2 : short === 126 ? 4 : 10;
    if (data.length < from) return null;
    const length = short < 126 ? short : short === 126 ? data.readUInt16BE(2) : Number(data.readBigUInt64BE(2));
    if (data.length < from + length) return null;
    return { whole: data.subarray(0, from + length), body: data.subarray(from, from + length) };
}
