/** The clients' node is lost for good: they reconnect to another, and no message is lost. */

import assert from "node:assert/strict";
import { FAILOVER_MS, startCluster } from "../cluster.mjs";
import { makeCommunity } from "../community.mjs";
import { orderOf, sees, toEnd, write } from "../room.mjs";

export default async function cluster({ visit }) {
    const nodes = await startCluster();
    try {
        const { rooms } = await makeCommunity(nodes);
        const { open } = visit(nodes);
        const path = `/rooms/${rooms.general}`;
        const pages = await Promise.all([open("ana", { path }), open("yuki", { path })]);
        const [ana, yuki] = pages;
        await Promise.all(pages.map(toEnd));
        await write(ana, "Which machine are we on?");
        await sees(yuki, "Which machine are we on?");

        await nodes.loseNode();
        for (const page of pages) page.setDefaultTimeout(FAILOVER_MS);
        await write(yuki, "The one that smokes.");
        await write(ana, "Then we take another.");
        const texts = ["Which machine are we on?", "The one that smokes.", "Then we take another."];
        assert.deepEqual(await orderOf(ana, texts), await orderOf(yuki, texts), "both pages show the same order");
    } finally {
        await nodes.stop();
    }
}
