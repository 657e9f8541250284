/**
 * A proxy between a page and a node that injects faults: it delays, replaces or drops responses.
 *
 * Set `faults` to change its behaviour. While that is empty, everything is forwarded unchanged.
 */

import { createHash } from "node:crypto";
import { createServer, request } from "node:http";
import { connect } from "node:net";
import { withDeadline } from "./deadline.mjs";

/** Journeys require these headers on every response. */
const SECURITY_HEADERS = { "x-content-type-options": "nosniff", "content-security-policy": "frame-ancestors 'none'" };

const sleep = (ms) => new Promise((resolve) => setTimeout(resolve, ms));

/**
 * @typedef {object} Faults
 * @property {number} [delayMs] delays each response and each frame from the node
 * @property {(path: string, method: string) => object | undefined} [respond]
 *   responds in place of the node, with `status`, `headers` and `body`
 * @property {(value: any, path: string) => any} [json] rewrites the node's JSON responses
 * @property {(frame: any) => any} [frame] rewrites the node's WebSocket frames; `undefined` drops a frame
 * @property {"mute" | "refuse" | number} [socket] accepts sockets and stays silent, refuses them, or closes with a code
 */

export async function startProxy({ url }, port) {
    const node = new URL(url);
    const own = `http://127.0.0.1:${port}`;
    const open = new Set();
    /** @type {{ faults: Faults }} */
    const proxy = { faults: {} };
    const upstreamHeaders = (headers) => ({
        ...headers,
        host: node.host,
        ...(headers.origin ? { origin: node.origin } : {}),
    });

    const server = createServer(async (incoming, response) => {
        const { respond, json, delayMs = 0 } = proxy.faults;
        if (delayMs) await sleep(delayMs);
        const other = respond?.(incoming.url, incoming.method);
        if (other) {
            response.writeHead(other.status ?? 200, {
                "content-type": "text/html",
                ...SECURITY_HEADERS,
                ...other.headers,
            });
            response.end(other.body ?? "");
            return;
        }
        const { method, url: path } = incoming;
        const headers = { ...upstreamHeaders(incoming.headers), ...(json ? { "accept-encoding": "identity" } : {}) };
        const outgoing = request(
            { host: node.hostname, port: node.port, method, path, headers },
            async (upstreamResponse) => {
                if (!json || !upstreamResponse.headers["content-type"]?.includes("json")) {
                    response.writeHead(upstreamResponse.statusCode, upstreamResponse.headers);
                    upstreamResponse.pipe(response);
                    return;
                }
                const parts = [];
                for await (const part of upstreamResponse) parts.push(part);
                const body = Buffer.from(JSON.stringify(json(JSON.parse(Buffer.concat(parts)), path)));
                response.writeHead(upstreamResponse.statusCode, {
                    ...upstreamResponse.headers,
                    "content-length": body.length,
                });
                response.end(body);
            },
        );
        outgoing.on("error", () => response.destroy());
        incoming.pipe(outgoing);
    });

    server.on("upgrade", (incoming, socket) => {
        const { socket: mode } = proxy.faults;
        if (mode === "refuse") return socket.end("HTTP/1.1 503 Service Unavailable\r\nretry-after: 1\r\n\r\n");
        if (mode !== undefined) {
            socket.write(handshakeResponse(incoming.headers["sec-websocket-key"]));
            if (mode !== "mute") close(socket, mode);
            return;
        }
        const { "sec-websocket-extensions": _, ...headers } = upstreamHeaders(incoming.headers);
        const lines = Object.entries(headers).map(([name, value]) => `${name}: ${value}\r\n`);
        const upstream = connect(Number(node.port), node.hostname);
        upstream.write(`GET ${incoming.url} HTTP/1.1\r\n${lines.join("")}\r\n`);
        socket.pipe(upstream);
        upstream.on("data", frameForwarder(socket, proxy));
        for (const [end, other] of [
            [upstream, socket],
            [socket, upstream],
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

    const start = () => new Promise((resolve) => server.listen(port, "127.0.0.1", resolve));
    const stop = () => {
        const closed = new Promise((resolve) => server.close(resolve));
        for (const socket of open) socket.destroy();
        return withDeadline("the proxy closes", closed);
    };
    await start();
    return Object.assign(proxy, {
        url: own,
        stop,
        start,
        disconnect: () => open.forEach((socket) => void socket.destroy()),
    });
}

function handshakeResponse(key) {
    const proof = createHash("sha1").update(`${key}258EAFA5-E914-47DA-95CA-C5AB0DC85B11`).digest("base64");
    const headers = ["Upgrade: websocket", "Connection: Upgrade", `Sec-WebSocket-Accept: ${proof}`];
    return ["HTTP/1.1 101 Switching Protocols", ...headers, "Sec-WebSocket-Protocol: hubbub.v1.json", "", ""].join(
        "\r\n",
    );
}

function close(socket, code) {
    socket.write(Buffer.from([0x88, 2, code >> 8, code & 0xff]));
}

function textFrame(text) {
    const body = Buffer.from(text);
    const head = Buffer.alloc(body.length < 126 ? 2 : body.length < 65_536 ? 4 : 10);
    head[0] = 0x81;
    head[1] = head.length === 2 ? body.length : head.length === 4 ? 126 : 127;
    if (head.length === 4) head.writeUInt16BE(body.length, 2);
    if (head.length === 10) head.writeBigUInt64BE(BigInt(body.length), 2);
    return Buffer.concat([head, body]);
}

/** Forwards the node's handshake response, and then its frames one by one. */
function frameForwarder(socket, proxy) {
    let rest = Buffer.alloc(0);
    let isOpen = false;
    const pass = async (part, isText) => {
        const { delayMs = 0, frame } = proxy.faults;
        if (delayMs) await sleep(delayMs);
        if (!isText || !frame) return void socket.write(part.whole);
        for (const rewritten of [frame(JSON.parse(part.body))].flat()) {
            if (rewritten !== undefined)
                socket.write(textFrame(typeof rewritten === "string" ? rewritten : JSON.stringify(rewritten)));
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
        for (let part = firstFrame(rest); part; part = firstFrame(rest)) {
            rest = rest.subarray(part.whole.length);
            void pass(part, (part.whole[0] & 0x0f) === 1);
        }
    };
}

/** The first complete frame in `data`. Frames from a server are not masked. */
function firstFrame(data) {
    if (data.length < 2) return null;
    const short = data[1] & 0x7f;
    const from = short < 126 ? 2 : short === 126 ? 4 : 10;
    if (data.length < from) return null;
    const length = short < 126 ? short : short === 126 ? data.readUInt16BE(2) : Number(data.readBigUInt64BE(2));
    if (data.length < from + length) return null;
    return { whole: data.subarray(0, from + length), body: data.subarray(from, from + length) };
}
