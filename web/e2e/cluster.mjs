/** Three nodes over one database on this machine, behind one address, as people have them. */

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

/** `settings` are variables for all nodes; `port` is that of the common address. */
export async function startCluster({ settings = {}, port } = {}) {
    const folder = await mkdtemp(join(tmpdir(), "hubbub-cluster-"));
    const nodes = [];
    // The database runs as a user of its own.
    await chmod(folder, 0o755);
    const database = join(folder, "postgres");
    const { stdout } = await execute(POSTGRES, ["start", database]);
    const env = { ...settings, HUBBUB__STORE__URL: stdout.trim() };

    async function add(command, ...words) {
        const data = join(folder, `n${nodes.length}`);
        const options = ["--json", "--data-dir", data, "--name", `n${nodes.length}`, ...words];
        const told = await execute(PROGRAM, [command, ...options], { env: { ...process.env, ...env } });
        nodes.push(await startNode({ data, env }));
        return JSON.parse(told.stdout);
    }
    async function stopAll() {
        // Asked to end, they would look for others to hand their rooms to.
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
        // Nodes that still run would keep the whole run from ending.
        await stopAll();
        throw error;
    }
    // Who founded a cluster is needed until others vote as well, so people are led to the youngest member.
    const front = await standBefore(nodes.toReversed(), port ?? (await freePort()));
    return {
        url: front.url,
        /** Those that run, the founder first. */
        nodes,
        setupToken: nodes.at(-1).setupToken,
        /** The node that everybody is at is gone for good, with all it had on its disk. */
        async loseNode() {
            const node = nodes.pop();
            await node.kill();
            await node.stop();
        },
        async stop() {
            front.close();
            await stopAll();
        },
    };
}

/** A load balancer: each connection goes to the first node that takes it. */
async function standBefore(nodes, port) {
    const reach = ({ port }) =>
        new Promise((resolve) => {
            const far = connect(port, "127.0.0.1", () => resolve(far)).once("error", () => resolve(null));
        });
    const server = createServer({ pauseOnConnect: true }, async (near) => {
        near.on("error", () => near.destroy());
        for (const node of nodes) {
            const far = await reach(node);
            if (!far) continue;
            for (const [one, other] of [
                [near, far],
                [far, near],
            ]) {
                one.pipe(other);
                one.on("error", () => other.destroy());
                one.on("close", () => other.destroy());
            }
            return;
        }
        near.destroy();
    });
    await new Promise((resolve) => server.listen(port, "127.0.0.1", resolve));
    return { url: `http://127.0.0.1:${port}`, close: () => server.close() };
}
