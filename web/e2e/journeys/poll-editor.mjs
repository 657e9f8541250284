/** A poll is written by keyboard, and its card shows shares, voters and the result. */

import assert from "node:assert/strict";
import { assertAccessible } from "../axe.mjs";
import { button, confirm, inOwnCommunity } from "../club.mjs";
import { chooseFrom, holds } from "../room.mjs";

export default function pollEditor({ node, open }) {
    return inOwnCommunity(node, ["petra", "piet", "pia"], async ({ room, as }) => {
        const page = await open("petra", { path: `/rooms/${room}` });
        const openEditor = () => chooseFrom(page, "Poll or scheduled message", "Create a poll");
        const answer = (number) => page.getByRole("textbox", { name: `Answer ${number}` });
        await openEditor();
        await page.getByLabel("Question").pressSequentially("What do we bring?\nRopes\nCake\nropes");
        await page.keyboard.press("Control+Enter");
        await page.getByText("This answer is already there").waitFor();
        await assertAccessible(page, "the poll editor");
        await button(page, "Remove answer 3").click();
        await answer(2).press("Alt+ArrowUp");
        await answer(3).evaluate((field) => {
            const clipboardData = new DataTransfer();
            clipboardData.setData("text/plain", "- Boots\n- Tea");
            field.dispatchEvent(new ClipboardEvent("paste", { clipboardData, bubbles: true }));
        });
        await button(page.getByRole("dialog"), "Emoji").first().click();
        await page.getByPlaceholder("Find an emoji").fill("birthday");
        await page.keyboard.press("Enter");
        await holds(answer(1), "🎂 Cake");
        await page.keyboard.press("Escape");
        await openEditor();
        await page.getByRole("switch", { name: "Allow several answers" }).check();
        await confirm(page, "Send poll");

        const [{ seq, poll }] = (await as("petra", "GET", `/v1/rooms/${room}/messages`)).messages;
        assert.deepEqual(poll.answers, ["🎂 Cake", "Ropes", "Boots", "Tea"]);
        const vote = (name, answers) => as(name, "PUT", `/v1/rooms/${room}/messages/${seq}/vote`, { answers });
        await Promise.all([vote("piet", [0, 1]), vote("pia", [0])]);
        const card = page.getByRole("group", { name: "What do we bring?" });
        const choice = (name) => card.getByRole("checkbox", { name });
        await choice("Tea").press("Space");
        await choice("Cake 2 votes 67%").waitFor();
        await assertAccessible(page, "a poll");
        await button(card, "Withdraw vote").click();
        await choice("Cake 2 votes 100%").waitFor();

        await button(card, "Show voters").click();
        const voters = (name) => page.getByRole("list", { name }).locator("bdi");
        for (const name of ["Cake", "Ropes"]) await voters(name).first().waitFor();
        assert.deepEqual((await voters("Cake").allTextContents()).sort(), ["Pia", "Piet"]);
        assert.deepEqual(await voters("Ropes").allTextContents(), ["Piet"]);
        await assertAccessible(page, "a poll's voters");
        await page.keyboard.press("Escape");
        await button(card, "Close poll").click();
        await confirm(page, "Close poll");
        assert.ok(await choice(/Cake\s*Most votes/).isDisabled());
    });
}
