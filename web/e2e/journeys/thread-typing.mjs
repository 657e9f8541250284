/** However a thread is opened, what is typed next goes into it: not into the room, and not to shortcuts. */

import assert from "node:assert/strict";
import { freePort } from "../node.mjs";
import { startProxy } from "../proxy.mjs";
import { act, article, pane, sees } from "../room.mjs";
import { blankPage, hasCaret, holdableSocket, holdBack, inOwnRoom } from "../stage.mjs";

const PANE = "[data-region=pane]";
/** Contains letters that are shortcuts on a focused message. */
const REPLY = "try there";

export default async function threadTyping(journey) {
    for (const step of [fromEachEntryPoint, onPhone, withoutConnection]) await step(journey);
}

export const fromEachEntryPoint = (journey) =>
    inOwnRoom(journey, "chandlery", async (room) => {
        const topics = ["**Rope** is short", "Paint is dry", "Nails are gone"];
        const said = [];
        for (const topic of topics) said.push((await room.say("ana", topic)).seq);
        const page = await blankPage(journey.open, "yuki");
        const keys = page.keyboard;
        const socket = await holdableSocket(page);
        const releasePane = await holdBack(page, "**/assets/thread-pane-*.js");
        await page.visit(room.path);
        await page.getByRole("button", { name: "Preview" }).waitFor();
        const has = async (at, text) => room.has(text, await room.threadOf(said[at]));
        const close = async () => {
            await keys.press("Escape");
            await pane(page).waitFor({ state: "detached" });
        };

        // Typing starts before the server has responded and before the pane's script has loaded.
        await article(page, "Rope").click({ button: "right" });
        socket.hold();
        await page.getByRole("menuitem", { name: "Start a thread" }).click();
        await keys.type(`${REPLY}\nand `);
        await keys.insertText("pâsted ");
        socket.release();
        releasePane();
        await hasCaret(page, PANE);
        await keys.type("more\n");
        await has(0, REPLY);
        await has(0, "and pâsted more");
        await pane(page).getByText("#chandlery · Rope is short", { exact: true }).waitFor();
        await close();

        await act(page, "Paint", "Open thread");
        await keys.type(`${REPLY}\n`);
        await has(1, REPLY);
        // Replying to the message above a thread is replying in the thread.
        await article(pane(page), "Paint").waitFor();
        await act(page, "Paint", "Reply");
        await keys.type("above\n");
        await has(1, "above");
        await close();

        await page.getByRole("main").getByRole("log").press("End");
        await page.waitForFunction(() => document.activeElement.matches("article"));
        await keys.type(`t${REPLY}\n`);
        await has(2, REPLY);
        await close();
        await page.waitForFunction(() => document.activeElement.matches("article"));

        // The second time the thread is open already.
        for (const text of ["by its summary", "once more"]) {
            await article(page, "Rope")
                .getByRole("link", { name: /replies/ })
                .click();
            await keys.type(`${text}\n`);
            await has(0, text);
        }

        await page.reload();
        await hasCaret(page, PANE);
        await keys.type("by its address\n");
        await has(0, "by its address");
        assert.deepEqual(await room.texts(), topics);
        await page.close();
    });

export const onPhone = (journey) =>
    inOwnRoom(journey, "chandlery", async (room) => {
        const { seq } = await room.say("ana", "Rope is short");
        const page = await journey.open("yuki", { path: room.path, phone: true });
        await sees(page, "Rope");
        await article(page, "Rope").dispatchEvent("contextmenu");
        await page.getByRole("menuitem", { name: "Start a thread" }).tap();
        await page.keyboard.type(REPLY);
        await pane(page).getByRole("button", { name: "Send" }).tap();
        await room.has(REPLY, await room.threadOf(seq));

        // A thread opened for reading has the caret, but shows no on-screen keyboard until its field is tapped.
        await pane(page).getByRole("button", { name: "Close" }).tap();
        await page.getByRole("link", { name: /1 reply/ }).tap();
        await hasCaret(page, PANE);
        const field = pane(page).getByRole("textbox");
        assert.equal(await field.getAttribute("inputmode"), "none");
        await field.tap();
        await hasCaret(page, PANE);
        assert.equal(await field.getAttribute("inputmode"), null);
        await page.close();
    });

export const withoutConnection = (journey) =>
    inOwnRoom(journey, "chandlery", async (room) => {
        const { seq } = await room.say("ana", "Rope is short");
        const proxy = await startProxy(journey.node, await freePort());
        try {
            const page = await journey.visit(proxy).open("yuki", { path: room.path });
            await page.getByRole("button", { name: /^Members \(/ }).waitFor();
            await page.getByRole("button", { name: "Rich text" }).click();
            // The editor takes the focus after it appears, which would close the menu.
            await page.locator("#composer [contenteditable=true]:focus").waitFor();
            await article(page, "Rope").click({ button: "right" });
            // The menu's script must have arrived before the connections are cut.
            await page.getByRole("menuitem", { name: "Start a thread" }).waitFor();
            proxy.faults = { socket: "refuse" };
            proxy.disconnect();
            await page.getByRole("menuitem", { name: "Start a thread" }).click();
            await page.keyboard.type(`${REPLY}\n**two** `);
            proxy.faults = {};
            await hasCaret(page, PANE);
            await page.keyboard.type("coils\n");
            const thread = await room.threadOf(seq);
            await room.has("**two** coils", thread);
            assert.deepEqual(await room.texts(thread), [REPLY, "**two** coils"]);
            assert.deepEqual(await room.texts(), ["Rope is short"]);
            await page.close();
        } finally {
            await proxy.stop();
        }
    });
