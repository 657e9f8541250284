/** The node is killed and restarted during a conversation. Without a reload, each message appears exactly once. */

import assert from "node:assert/strict";
import { article, orderOf, sees, write } from "../room.mjs";

export default async function restart({ node, open, community: { rooms } }) {
    const path = `/rooms/${rooms["boat-shed"]}`;
    const pages = await Promise.all([open("ana", { path }), open("yuki", { path })]);
    const [ana, yuki] = pages;
    for (const page of pages) {
        await sees(page, "The drill is back");
        await page.evaluate(() => {
            globalThis.isSamePage = true;
        });
    }
    await write(ana, "Do you hear the thunder?");
    await sees(yuki, "Do you hear the thunder?");

    await node.kill();
    await write(yuki, "That was close.");
    for (const page of pages) await page.getByText(/^Reconnecting/).waitFor();
    await write(ana, "The light is out.");
    await write(ana, "I have a candle.");
    await article(ana, "I have a candle.").getByText("Will be sent when you reconnect").waitFor();

    await node.restart();
    const texts = ["Do you hear the thunder?", "That was close.", "The light is out.", "I have a candle."];
    const orders = [];
    for (const page of pages) {
        await page
            .getByText(/^Reconnecting|^Will be sent when/)
            .first()
            .waitFor({ state: "detached" });
        orders.push(await orderOf(page, texts));
        assert.ok(await page.evaluate(() => globalThis.isSamePage), "the page was not reloaded");
    }
    assert.deepEqual(orders[0], orders[1], "both pages show the same order");
    assert.ok(
        orders[0].indexOf("The light is out.") < orders[0].indexOf("I have a candle."),
        "queued messages keep their order",
    );
}
