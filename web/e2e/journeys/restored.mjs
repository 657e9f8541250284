/** A backup is restored and the room grows again: an open page and a closed one both show what the server has now. */

import assert from "node:assert/strict";
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { execute } from "../deadline.mjs";
import { call, PASSWORD, PROGRAM, startNode } from "../node.mjs";
import { article, composer, holds, orderOf, sees } from "../room.mjs";
import { hasStored, isCachedForOffline } from "../stage.mjs";

const hubbub = async (data, ...args) =>
    JSON.parse((await execute(PROGRAM, ["--data-dir", data, ...args, "--json"])).stdout);

export default async function restored({ visit }) {
    const folder = await mkdtemp(join(tmpdir(), "hubbub-restored-"));
    let node = await startNode();
    try {
        const account = { name: "ana", password: PASSWORD, token: node.setupToken };
        const { access_token: token } = await call(node.url, null, "POST", "/v1/setup", account);
        const asAna = (method, path, body) => call(node.url, token, method, path, body);
        const community = await asAna("POST", "/v1/communities", { name: "Rivermouth" });
        const path = `/rooms/${(await asAna("GET", `/v1/communities/${community.id}/rooms`)).items[0].id}`;
        const say = async (...texts) => {
            for (const text of texts) await asAna("POST", `/v1${path}/messages`, { text });
        };
        const { open } = visit(node);
        const [staying, leaving] = await Promise.all([open("ana", { path }), open("ana", { path })]);
        await say("Before the backup.");
        const { file } = await hubbub(node.data, "backup", "create", folder);
        await say("Lost one.", "Lost two.");
        for (const page of [staying, leaving]) await sees(page, "Lost two.");
        await composer(staying).fill("A draft.");
        await hasStored(leaving, "Lost two.");
        await isCachedForOffline(leaving);
        await leaving.goto("about:blank");

        const { port } = node;
        await node.stop();
        const data = join(folder, "data");
        await hubbub(data, "backup", "restore", file);
        node = await startNode({ data, isSetUp: true });
        const texts = ["New one.", "New two.", "New three."];
        await say(...texts);
        await node.kill();
        node = await startNode({ data, port, isSetUp: true });

        await staying.evaluate(() => dispatchEvent(new Event("online")));
        await leaving.goto(node.url + path);
        for (const page of [staying, leaving]) {
            assert.deepEqual(await orderOf(page, ["Before the backup.", ...texts]), ["Before the backup.", ...texts]);
            assert.equal(await article(page, "Lost").count(), 0);
        }
        await holds(composer(staying), "A draft.");
    } finally {
        await node.stop();
        await rm(folder, { recursive: true, force: true });
    }
}
