/** The client works by keyboard alone, from signing in on. No key press loses the focus. */

import assert from "node:assert/strict";
import { PASSWORD } from "../node.mjs";
import { article, sees } from "../room.mjs";

export default async function keyboard({ open, community: { rooms } }) {
    const page = await open(null, { path: `/rooms/${rooms.tides}` });
    const heading = (name) => page.getByRole("heading", { level: 1, name }).waitFor();
    const isIn = (selector) => page.waitForFunction((it) => document.activeElement?.closest(it), selector);
    const press = async (...keys) => {
        for (const key of keys) {
            await page.keyboard.press(key);
            await page
                .waitForFunction(() => document.activeElement && document.activeElement !== document.body)
                .catch(() => assert.fail(`nothing has the focus after ${key} of ${keys.join(", ")}`));
        }
    };
    const type = async (text, ...keys) => {
        await page.keyboard.type(text);
        await press(...keys);
    };
    /** Presses `key` until something of this name has the focus. */
    const goTo = async (name, key = "Tab") => {
        const focused = () => (document.activeElement?.ariaLabel || document.activeElement?.textContent || "").trim();
        for (let turn = 0; turn < 40; turn++) {
            if ((await page.evaluate(focused)) === name) return;
            await press(key);
        }
        assert.fail(`${key} does not lead to ${name}`);
    };
    const jump = async (word) => {
        await opensField("dialog input", () => press("Control+k"));
        await isIn("dialog");
        await page.keyboard.type(word);
        await page.getByRole("option", { name: word }).first().waitFor();
        await press("Enter");
    };
    /** Runs `act`, and asserts that the field it opens has the focus as soon as it is in the DOM. */
    const opensField = async (selector, act) => {
        await page.evaluate((it) => {
            const { promise, resolve } = Promise.withResolvers();
            const onMutation = (_, observer) => {
                const field = document.querySelector(it);
                if (!field) return;
                observer.disconnect();
                resolve(document.activeElement === field);
            };
            new MutationObserver(onMutation).observe(document.body, { childList: true, subtree: true });
            window.hasFocus = promise;
        }, selector);
        await act();
        assert.ok(await page.evaluate(() => window.hasFocus), `${selector} gets the focus late`);
    };
    /** Moves the focus from the composer to the newest message. */
    const toLast = async (text) => {
        await sees(page, text);
        await press("Shift+F6", "End");
        await page.waitForFunction((it) => document.activeElement?.textContent.includes(it), text);
    };

    await heading("Sign in");
    await type("yuki", "Tab");
    await type(PASSWORD, "Enter");
    await heading("tides");
    await jump("boat");
    await heading("boat-shed");
    await isIn("[data-composer]");
    await type("Where is the saw?", "Enter");

    await toLast("Where is the saw?");
    await press("Enter");
    await isIn("[role=menu]");
    await press("ArrowUp", "ArrowUp", "Enter");
    await article(page, "Where is the saw?")
        .getByRole("button", { name: /1 person/ })
        .waitFor();
    await press("r");
    await page.getByText("Replying to Yuki Tanaka").waitFor();
    await type("Behind the door.", "Enter");
    await article(page, "Behind the door.")
        .getByRole("button", { name: /^Reply to Yuki Tanaka/ })
        .waitFor();

    await toLast("Behind the door.");
    await press("t");
    await isIn("[data-region=pane] [data-composer]");
    await type("Which door?", "Enter");
    await page.getByRole("complementary").getByText("Which door?").waitFor();
    await press("Escape");
    await page.getByRole("complementary").waitFor({ state: "detached" });

    await press("Escape");
    await isIn("#composer");
    await opensField("[aria-label='Edit message']", () => press("ArrowUp"));
    await type(" The green one.", "Enter");
    await article(page, "Behind the door. The green one.").getByText("(edited)").waitFor();
    await isIn("[data-composer]");

    await toLast("The green one.");
    await press("Enter");
    await isIn("[role=menu]");
    await press("End", "Enter");
    await isIn("dialog");
    await goTo("Delete");
    await press("Enter");
    await article(page, "The green one.").waitFor({ state: "detached" });

    await jump("settings");
    await heading("Profile");
    await goTo("Back to chat", "Shift+Tab");
    await press("Enter");
    await heading("boat-shed");
    await isIn("[data-composer]");
}
