/** Nodes are killed while they deliver to a webhook: every message arrives, each under one id. */

import assert from "node:assert/strict";
import { createServer } from "node:http";
import { json } from "node:stream/consumers";
import { FAILOVER_MS, startCluster } from "../cluster.mjs";
import { timedFetch, WAIT_MS } from "../deadline.mjs";
import { call, freePort, PASSWORD, until } from "../node.mjs";

/** Enough rooms for every node to have some. */
const ROOMS = 16;
/** A killed node's lease on its deliveries lasts a minute. */
const TAKEOVER_MS = 120_000;

/** Records the webhook ids of each text. While `isHolding` is set, it neither responds nor records. */
async function startReceiver() {
    const [port, ids] = [await freePort(), new Map()];
    const receiver = { url: `http://127.0.0.1:${port}/`, ids, isHolding: false, held: 0 };
    const server = createServer(async (request, response) => {
        const { text } = (await json(request)).data.data;
        if (receiver.isHolding) return receiver.held++;
        ids.set(text, [...(ids.get(text) ?? []), request.headers["webhook-id"]]);
        response.end();
    });
    await new Promise((listening) => server.listen(port, "127.0.0.1", listening));
    return Object.assign(receiver, { stop: () => server.close().closeAllConnections() });
}

export default async function clusterWebhooks() {
    const receiver = await startReceiver();
    const cluster = await startCluster({ settings: { HUBBUB__OUTGOING__ALLOWED_NETWORKS: "127.0.0.1/32" } });
    try {
        const [one, two] = cluster.nodes;
        const wanda = await call(one.url, null, "POST", "/v1/auth/register", { name: "wanda", password: PASSWORD });
        const as = (...request) => call(one.url, wanda.access_token, ...request);
        const api = `/v1/communities/${(await as("POST", "/v1/communities", { name: "Club" })).id}`;
        const paths = [];
        while (paths.length < ROOMS) {
            const name = `room${paths.length}`;
            const { id } = await as("POST", `${api}/rooms`, { name });
            paths.push((await as("POST", `${api}/webhooks`, { name, room: id })).path);
        }
        await as("POST", `${api}/webhooks`, {
            name: "Out",
            url: receiver.url,
            filter: { events: ["message.created"] },
        });
        let sent = 0;
        const writeEverywhere = async () => {
            for (const path of paths) {
                const text = `Message ${++sent}`;
                const request = {
                    method: "POST",
                    body: JSON.stringify({ text }),
                    headers: { "idempotency-key": text },
                };
                await until(async () => (await timedFetch(two.url + path, request)).ok, FAILOVER_MS);
            }
        };

        await writeEverywhere();
        await until(() => receiver.ids.size === sent, 2 * WAIT_MS);
        assert.equal([...receiver.ids.values()].flat().length, sent, "no duplicate deliveries without a failure");

        // A node has one delivery in flight at a time, so three held requests are one from each.
        receiver.isHolding = true;
        await writeEverywhere();
        await until(() => receiver.held >= cluster.nodes.length, 2 * WAIT_MS);
        await cluster.loseNode();
        receiver.isHolding = false;
        await writeEverywhere();
        await until(() => receiver.ids.size === sent, TAKEOVER_MS);
        for (const [text, ids] of receiver.ids) assert.equal(new Set(ids).size, 1, text);
    } finally {
        receiver.stop();
        await cluster.stop();
    }
}
