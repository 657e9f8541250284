/** On a phone, one dialog bans a spammer, deletes the spam and closes the reports: from a message or a report. */

import assert from "node:assert/strict";
import { assertAccessible } from "../axe.mjs";
import { button, confirm, inOwnCommunity } from "../club.mjs";
import { article } from "../room.mjs";

export default function spammer({ node, open }) {
    return inOwnCommunity(node, ["selma", "nils", "coins", "pills"], async ({ api, room, as, idOf, settings }) => {
        const messages = `/v1/rooms/${room}/messages`;
        const hello = await as("nils", "POST", messages, { text: "Good morning." });
        for (const name of ["coins", "pills"]) {
            for (const text of [`Cheap ${name}!`, `More ${name}!`]) {
                const { seq } = await as(name, "POST", messages, { text });
                await as("nils", "POST", `${api}/reports`, { room, seq, reason: "Spam" });
            }
            await as(name, "POST", `${api}/reports`, { room, seq: hello.seq, reason: "Too cheerful" });
        }
        const selma = await open("selma", { path: `/rooms/${room}`, phone: true });
        await openMenu(selma, "More coins!");
        await selma.getByRole("menuitem", { name: "Ban…" }).tap();
        await button(selma, "Ban and delete").waitFor();
        assert.equal(await selma.locator("input:focus").count(), 0, "the keyboard would cover the button");
        await assertAccessible(selma, "ban");
        await confirm(selma, "Ban and delete");
        await article(selma, "Cheap coins!").waitFor({ state: "detached" });

        await selma.goto(`${node.url}${settings}/reports`);
        const about = (name) => selma.getByRole("article", { name: `Reports about ${name}` });
        await about("Pills").getByText("2 reports").waitFor();
        assert.equal(await selma.getByRole("article").count(), 2);
        await assertAccessible(selma, "reports");
        await button(about("Pills"), "Ban…").tap();
        await confirm(selma, "Ban and delete");
        await button(about("Nils"), "Dismiss…").tap();
        await confirm(selma, "Dismiss");
        await selma.getByText("No open reports.").waitFor();

        const { items: bans } = await as("selma", "GET", `${api}/bans`);
        assert.deepEqual(
            bans.map(({ user }) => user.id),
            [idOf("coins"), idOf("pills")],
        );
        const left = (await as("nils", "GET", messages)).messages.filter(({ deleted }) => !deleted);
        assert.deepEqual(
            left.map(({ text }) => text),
            ["Good morning."],
        );
    });
}

/** Holds a finger on a message until the phone vibrates, which opens its menu on release. */
async function openMenu(page, text) {
    const words = page.getByRole("article").getByText(text);
    await page.evaluate(() => {
        navigator.vibrate = () => {
            globalThis.hasVibrated = true;
        };
    });
    await words.tap({ trial: true });
    const { x, y } = await words.boundingBox();
    const screen = await page.context().newCDPSession(page);
    await screen.send("Input.dispatchTouchEvent", { type: "touchStart", touchPoints: [{ x: x + 8, y: y + 8 }] });
    await page.waitForFunction(() => globalThis.hasVibrated);
    await screen.send("Input.dispatchTouchEvent", { type: "touchEnd", touchPoints: [] });
}
