/** In a tunnel: the page opens all the same, shows what was loaded, and sends later what is written there. */

import assert from "node:assert/strict";
import { article, orderOf, sees, toEnd, write } from "../room.mjs";

export default async function offline({ node, open, community: { rooms } }) {
    const path = `/rooms/${rooms.general}`;
    const [sol, tomas] = await Promise.all([open("sol", { path, hasServiceWorker: true }), open("tomas", { path })]);
    await Promise.all([toEnd(sol), toEnd(tomas)]);
    // From then on the browser keeps the page.
    await sol.waitForFunction(() => navigator.serviceWorker.controller !== null);

    const browser = sol.context();
    /** Closes the page, and opens it anew. */
    const reopen = async (page) => {
        await page.close();
        const next = await browser.newPage();
        await next.goto(node.url + path);
        return next;
    };
    await browser.setOffline(true);
    const inTunnel = await reopen(sol);
    await sees(inTunnel, "forgiven");
    const texts = ["It is dark in here.", "I can see the end."];
    for (const text of texts) {
        await write(inTunnel, text);
        await article(inTunnel, text).getByText("Will be sent when you reconnect").waitFor();
    }
    await inTunnel.getByText(/^Reconnecting/).waitFor();

    await browser.setOffline(false);
    const outside = await reopen(inTunnel);
    for (const page of [outside, tomas]) assert.deepEqual(await orderOf(page, texts), texts);
    await outside
        .getByText(/^Will be sent when/)
        .first()
        .waitFor({ state: "detached" });
}
