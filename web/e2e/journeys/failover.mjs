/** The database fails over to a standby that lacks the last message. Pages report the outage, and then resync. */

import { chmod, mkdir, mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { FAILOVER_MS, POSTGRES } from "../cluster.mjs";
import { execute } from "../deadline.mjs";
import { call, freePort, PASSWORD, startNode, until } from "../node.mjs";

const run = async (program, ...args) => (await execute(program, args)).stdout.trim();

export default async function failover({ visit }) {
    const folder = await mkdtemp(join(tmpdir(), "hubbub-failover-"));
    const [primary, standby, standbyPort] = [join(folder, "primary"), join(folder, "standby"), await freePort()];
    await chmod(folder, 0o755);
    await mkdir(standby);
    const store = await run(POSTGRES, "start", primary);
    let node;
    try {
        node = await startNode({ env: { HUBBUB__STORE__URL: store.replace("@", `@127.0.0.1:${standbyPort},`) } });
        const setup = { token: node.setupToken, name: "olga", password: PASSWORD };
        const { access_token: token } = await call(node.url, null, "POST", "/v1/setup", setup);
        const { id } = await call(node.url, token, "POST", "/v1/communities", { name: "Harbour" });
        const room = (await call(node.url, token, "GET", `/v1/communities/${id}/rooms`)).items[0].id;
        const say = (text) => call(node.url, token, "POST", `/v1/rooms/${room}/messages`, { text });
        const shown = (page, text) => page.getByText(text, { exact: true });
        const open = () => visit(node).open("olga", { path: `/rooms/${room}` });
        const [staying, reloading] = [await open(), await open()];

        await say("kept");
        await run(POSTGRES, "copy", standby, store);
        await say("lost");
        for (const page of [staying, reloading]) await shown(page, "lost").waitFor();
        await run(POSTGRES, "stop", primary, "immediate");
        await reloading.reload();
        const stranger = await visit(node).open(null);
        for (const page of [reloading, stranger]) await page.getByText("waiting for its database").waitFor();
        await stranger.close();

        await run("psql", await run(POSTGRES, "start", standby, `${standbyPort}`), "-c", "SELECT pg_promote()");
        await until(() => say("new").catch(() => null), FAILOVER_MS);
        for (const page of [staying, reloading]) {
            await shown(page, "new").waitFor({ timeout: FAILOVER_MS });
            await shown(page, "lost").waitFor({ state: "detached" });
            await shown(page, "kept").waitFor();
            await page.close();
        }
    } finally {
        await node?.kill().then(node.stop);
        await Promise.allSettled([primary, standby].map((server) => run(POSTGRES, "stop", server, "immediate")));
        await rm(folder, { recursive: true, force: true });
    }
}
