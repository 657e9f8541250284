/** Over plain HTTP, links can be copied, accounts made, and a tab in the background stays connected. */

import assert from "node:assert/strict";
import { makeCommunity } from "../community.mjs";
import { startNode, until } from "../node.mjs";
import { chooseFrom, composer, sees } from "../room.mjs";

/** Short, but longer than a page stalls on a busy machine. */
const HEARTBEAT_MS = 5_000;

export default async function plainHttp({ visit }) {
    const node = await startNode({ args: ["--heartbeat-ms", String(HEARTBEAT_MS)] });
    try {
        const { rooms } = await makeCommunity(node);
        const { open } = visit({ url: node.url.replace("127.0.0.1", "chat.test") });
        const ana = await open("ana", { path: `/rooms/${rooms.general}` });
        assert.equal(await ana.evaluate(() => isSecureContext), false);
        await sees(ana, "Good morning!");
        await ana.getByRole("button", { name: "Record a voice message" }).click();
        await ana.getByRole("alert").getByText("only over HTTPS").waitFor();
        await chooseFrom(ana, "Rivermouth: menu", "Invite people…");
        const dialog = ana.getByRole("dialog");
        await dialog.getByRole("button", { name: "Copy" }).click();
        await dialog.getByRole("button", { name: "Copied" }).waitFor();
        const link = await dialog.getByLabel("Invite link").inputValue();
        await ana.keyboard.press("Escape");
        await composer(ana).click();
        await ana.keyboard.press("Control+v");
        assert.ok(link);
        await ana.getByRole("main").getByText(link).first().waitFor();

        await stayHidden(ana);

        await ana.goto(`${new URL(ana.url()).origin}/operator/accounts`);
        await ana.getByRole("button", { name: "New account" }).click();
        await dialog.getByLabel("Username").fill("heron");
        await dialog.getByRole("button", { name: "Create account" }).click();
        await dialog.getByLabel("Reset password").waitFor();
    } finally {
        await node.stop();
    }
}

/** Browsers run the timers of a hidden page once a minute. Its connection has to outlast several heartbeats. */
async function stayHidden(page) {
    await page.addInitScript(() => {
        const { setTimeout: set, setInterval: repeat } = window;
        const least = (ms) => (window.isThrottled ? Math.max(ms, 60_000) : ms);
        window.setTimeout = (run, ms = 0, ...more) => set(run, least(ms), ...more);
        window.setInterval = (run, ms, ...more) => repeat(run, Math.max(ms, 60_000), ...more);
    });
    const closed = [];
    page.on("websocket", (socket) => socket.on("close", () => closed.push(socket.url())));
    await page.reload();
    await sees(page, "Good morning!");
    // The timer worker starts a few seconds after the page, long before a browser would throttle it.
    await until(() => page.workers().some((worker) => worker.url().includes("ticker")));
    await page.evaluate(() => {
        window.isThrottled = true;
    });
    // A timer set before the throttling still fires on time, and covers the first heartbeat.
    await new Promise((resolve) => setTimeout(resolve, 5 * HEARTBEAT_MS));
    assert.deepEqual(closed, []);
}
