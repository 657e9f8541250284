/** Offline, the page opens, shows cached messages, and queues new ones until it reconnects. */

import assert from "node:assert/strict";
import { article, orderOf, sees, toEnd, write } from "../room.mjs";
import { isCachedForOffline } from "../stage.mjs";

export default async function offline({ node, open, community: { rooms } }) {
    const path = `/rooms/${rooms.general}`;
    const [sol, tomas] = await Promise.all([open("sol", { path, hasServiceWorker: true }), open("tomas", { path })]);
    await Promise.all([toEnd(sol), toEnd(tomas)]);
    await isCachedForOffline(sol);

    const browser = sol.context();
    const reopen = async (page) => {
        await page.close();
        const next = await browser.newPage();
        await next.goto(node.url + path);
        return next;
    };
    await browser.setOffline(true);
    const offlinePage = await reopen(sol);
    await sees(offlinePage, "forgiven");
    const texts = ["It is dark in here.", "I can see the end."];
    for (const text of texts) {
        await write(offlinePage, text);
        await article(offlinePage, text).getByText("Will be sent when you reconnect").waitFor();
    }
    await offlinePage.getByText(/^Reconnecting/).waitFor();

    await browser.setOffline(false);
    const onlinePage = await reopen(offlinePage);
    for (const page of [onlinePage, tomas]) assert.deepEqual(await orderOf(page, texts), texts);
    await onlinePage
        .getByText(/^Will be sent when/)
        .first()
        .waitFor({ state: "detached" });
}
