/** A local cluster: three nodes with one database, behind a load balancer. */

import { chmod, mkdtemp, rm } from "node:fs/promises";
import { connect, createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { execute, WAIT_MS } from "./deadline.mjs";
import { freePort, PROGRAM, startNode } from "./node.mjs";

export const POSTGRES = fileURLToPath(new URL("../../tests/postgres", import.meta.url));
const NODES = 3;
/** Longest wait for a state after a node is lost: the others have to notice that, and to take over its rooms. */
export const FAILOVER_MS = 4 * WAIT_MS;

/** `settings` are environment variables for all nodes; `port` is the load balancer's. */
export async function startCluster({ settings = {}, port } = {}) {
    const folder = await mkdtemp(join(tmpdir(), "hubbub-cluster-"));
    const nodes = [];
    // The database runs as a user of its own.
    await chmod(folder, 0o755);
    const database = join(folder, "postgres");
    const { stdout } = await execute(POSTGRES, ["start", database]);
    const env = { ...settings, HUBBUB__STORE__URL: stdout.trim() };

    async function add(command, ...args) {
        const data = join(folder, `n${nodes.length}`);
        const options = ["--json", "--data-dir", data, "--name", `n${nodes.length}`, ...args];
        const output = await execute(PROGRAM, [command, ...options], { env: { ...process.env, ...env } });
        nodes.push(await startNode({ data, env }));
        return JSON.parse(output.stdout);
    }
    async function stopAll() {
        // A graceful shutdown would wait to hand its rooms over to another node.
        await Promise.all(nodes.map((node) => node.kill().then(node.stop)));
        await execute(POSTGRES, ["stop", database, "immediate"]);
        await rm(folder, { recursive: true, force: true });
    }
    try {
        const seed = `127.0.0.1:${await freePort()}`;
        const { token } = await add("init", "--advertise", seed);
        while (nodes.length < NODES) {
            await add("join", "--token", token, "--seed", seed, "--advertise", `127.0.0.1:${await freePort()}`);
        }
    } catch (error) {
        await stopAll();
        throw error;
    }
    // The founder is needed until the others are voters, so clients go to the newest node, which `loseNode` kills.
    const balancer = await startLoadBalancer(nodes.toReversed(), port ?? (await freePort()));
    return {
        url: balancer.url,
        /** The running nodes, the founder first. */
        nodes,
        setupToken: nodes.at(-1).setupToken,
        /** Kills the node that the clients are connected to, and deletes its data. */
        async loseNode() {
            const node = nodes.pop();
            await node.kill();
            await node.stop();
        },
        async stop() {
            balancer.close();
            await stopAll();
        },
    };
}

/** Forwards each connection to the first node that accepts it. */
async function startLoadBalancer(nodes, port) {
    const connectTo = ({ port }) =>
        new Promise((resolve) => {
            const upstream = connect(port, "127.0.0.1", () => resolve(upstream)).once("error", () => resolve(null));
        });
    const server = createServer({ pauseOnConnect: true }, async (client) => {
        client.on("error", () => client.destroy());
        for (const node of nodes) {
            const upstream = await connectTo(node);
            if (!upstream) continue;
            for (const [one, other] of [
                [client, upstream],
                [upstream, client],
            ]) {
                one.pipe(other);
                one.on("error", () => other.destroy());
                one.on("close", () => other.destroy());
            }
            return;
        }
        client.destroy();
    });
    await new Promise((resolve) => server.listen(port, "127.0.0.1", resolve));
    return { url: `http://127.0.0.1:${port}`, close: () => server.close() };
}
