/** Locators and actions for a room. They go by role and name, as a screen reader does. */

import assert from "node:assert/strict";
import { WAIT_MS } from "./deadline.mjs";
import { until } from "./node.mjs";

export const composer = (page) => page.getByRole("main").getByRole("textbox", { name: /^Message / });
export const article = (page, text) => page.getByRole("article").filter({ hasText: text });
export const sees = (page, text) => article(page, text).first().waitFor();

/** Waits until a field has a value: a draft that the page changes is drawn a frame later. */
export async function holds(field, value) {
    await until(async () => (await field.inputValue()) === value).catch(() => {});
    assert.equal(await field.inputValue(), value);
}

/** Scrolls to the newest message of #general, past the unread marker. */
export async function toEnd(page) {
    await page.getByRole("article").first().waitFor();
    await page.getByRole("main").getByRole("log").press("End");
    await sees(page, "forgiven");
}

export const pane = (page) => page.getByRole("complementary");
/** A link in the room list. Its name includes the unread state: "tides, unread". */
export const roomLink = (page, name) => page.getByRole("navigation", { name: "Rooms" }).getByRole("link", { name });

export async function write(page, text, field = composer(page)) {
    await field.fill(text);
    await field.press("Enter");
}

/** Returns the texts in the order that the page shows them, and asserts that each appears once. */
export async function orderOf(page, texts) {
    for (const text of texts) await sees(page, text);
    const all = (await page.getByRole("article").allTextContents()).join("\n");
    for (const text of texts) assert.equal(all.split(text).length - 1, 1, `"${text}" appears exactly once`);
    return texts.toSorted((one, other) => all.indexOf(one) - all.indexOf(other));
}

/** Hovers over a message and clicks a button of its toolbar. */
export async function act(page, text, button) {
    const tool = page.getByRole("toolbar", { name: "Message actions" }).getByRole("button", { name: button });
    const isShown = async () => (await tool.count()) > 0;
    // While the list still moves, the message slides from under the pointer, which has to enter it again.
    const pointAtMessage = async () => {
        await page.mouse.move(0, 0);
        await article(page, text).last().hover();
        await page.evaluate(() => new Promise((drawn) => requestAnimationFrame(() => requestAnimationFrame(drawn))));
        return isShown();
    };
    await pointAtMessage();
    await until(async () => (await isShown()) || pointAtMessage(), WAIT_MS, `"${text}" shows the button ${button}`);
    await tool.click();
}

/** Chooses from the menu of a message. */
export async function choose(page, text, item) {
    await act(page, text, "More");
    await page.getByRole("menuitem", { name: item }).click();
}

/** Opens a menu by its button, and chooses from it. */
export async function chooseFrom(page, button, item) {
    // A message under the pointer has a button "More" too, which comes later in the page.
    await page.getByRole("button", { name: button }).first().click();
    await page.getByRole("menu").getByText(item, { exact: true }).click();
}
