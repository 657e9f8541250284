/** A mention in a thread notifies the user, names the thread, and links to the message. */

import assert from "node:assert/strict";
import { until } from "../node.mjs";
import { article, pane, roomLink } from "../room.mjs";
import { blankPage, inOwnRoom } from "../stage.mjs";

export default async function threadMentions(journey) {
    const { rooms, people } = journey.community;
    await inOwnRoom(journey, "sail-loft", async (room) => {
        const thread = await room.threadOf((await room.say("ana", "The **jib** is torn")).seq);
        const mention = () => room.say("ana", `Can you **sew**, <@${people.dmitri.id}>?`, thread);
        const page = await blankPage(journey.open, "dmitri");
        await page.addInitScript(() => {
            globalThis.Notification = class {
                static permission = "granted";
                constructor(title, { body }) {
                    globalThis.notified = Object.assign(this, { title, body });
                }
                close() {}
            };
        });
        await page.evaluate(() => localStorage.setItem("hubbub.preferences", '{"notify":true}'));
        const elsewhere = async () => {
            await page.visit(`/rooms/${rooms.announcements}`);
            await page.getByRole("button", { name: /^Members \(/ }).waitFor();
            // The code that announces a mention is loaded after the room is shown.
            await page.waitForLoadState("networkidle");
        };
        const inTitle = async () => Number(/^\((\d+)\)/.exec(await page.title())?.[1] ?? 0);
        const badge = roomLink(page, /^sail-loft.*1 mention/);
        const isAt = async ({ seq }) => {
            await page.getByRole("heading", { level: 1, name: "sail-loft" }).waitFor();
            await pane(page).locator(`[data-room="${thread}"][data-seq="${seq}"]`).waitFor();
            assert.equal(new URL(page.url()).pathname, `${room.path}/thread/${thread}/${seq}`);
        };
        const PLACE = "Ana Ferreira mentioned you in #sail-loft, thread “The jib is torn”";

        await elsewhere();
        const before = await inTitle();
        const first = await mention();
        await page.getByText(PLACE).waitFor();
        await badge.waitFor();
        await until(async () => (await inTitle()) === before + 1);
        await page.getByRole("button", { name: "Show", exact: true }).click();
        await isAt(first);
        await badge.waitFor({ state: "detached" });

        // A mention arrives while the page is closed. Reading the room does not mark its threads as read.
        await page.visit("/appearance.js");
        const second = await mention();
        await page.visit(room.path);
        const summary = article(page, "jib").getByRole("link", { name: /2 replies/ });
        await summary.getByText(/^\d mentions?$/).waitFor();
        await roomLink(page, /^sail-loft.*mention/).waitFor();
        // In real time: the client corrects a faked clock by the server's.
        const age = () => summary.getByText(/Last reply/).textContent();
        for (let tick = 0; tick < 2; tick++) {
            const shown = await age();
            await until(async () => (await age()) !== shown);
        }

        await page.visit(`/rooms/${thread}/${second.seq}`);
        await isAt(second);
        await pane(page).getByRole("button", { name: "Close" }).click();
        await summary.getByText("mention").waitFor({ state: "detached" });
        await until(async () => (await inTitle()) === before);

        await elsewhere();
        await page.evaluate(() => {
            document.hasFocus = () => false;
        });
        const third = await mention();
        await page.waitForFunction(() => globalThis.notified);
        const shown = await page.evaluate(() => [globalThis.notified.title, globalThis.notified.body]);
        assert.deepEqual(shown, [PLACE, "Can you sew, @Dmitri Volk?"]);
        await page.evaluate(() => globalThis.notified.onclick());
        await isAt(third);
        await page.close();
    });
}
