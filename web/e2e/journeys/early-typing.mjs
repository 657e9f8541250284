/** The composer works before its tools have loaded, and keeps its state when they load. */

import assert from "node:assert/strict";
import { withDeadline } from "../deadline.mjs";
import { until } from "../node.mjs";
import { composer, roomLink, sees } from "../room.mjs";
import { blankPage, hasCaret, holdBack, inOwnRoom } from "../stage.mjs";

const TOOLS = "**/assets/soon-*.js";

export default async function earlyTyping(journey) {
    for (const step of [acrossRooms, withoutTools, inRichText, endKey]) await step(journey);
}

/** Opens a new room as Yuki. `prepare` runs before the page loads; `loadTools` releases and awaits the tools. */
const withoutToolsYet = (journey, play, prepare = () => {}) =>
    inOwnRoom(journey, "drydock", async (room) => {
        await room.say("ana", "Who has the crane?");
        const page = await blankPage(journey.open, "yuki");
        const release = await holdBack(page, TOOLS);
        await prepare(page);
        await page.visit(room.path);
        await sees(page, "crane");
        await hasCaret(page, "#composer");
        const loadTools = () => {
            release();
            return page.getByRole("button", { name: "Preview" }).waitFor();
        };
        const sent = async () => (await room.texts()).slice(1);
        await play({ page, keys: page.keyboard, room, loadTools, sent });
        await page.close();
    });

const stateOf = (field) =>
    field.evaluate((it) => ({
        isFocused: it === document.activeElement,
        value: it.value,
        selection: [it.selectionStart, it.selectionEnd, it.selectionDirection],
        top: it.getBoundingClientRect().top,
    }));

/** Starts an IME composition, which `keyboard.insertText` then commits. */
async function compose(page, text) {
    const session = await page.context().newCDPSession(page);
    await session.send("Input.imeSetComposition", { text, selectionStart: text.length, selectionEnd: text.length });
}

/** Run by the `typing` journey. */
export const sameField = (journey) =>
    withoutToolsYet(journey, async ({ page, keys, room, loadTools, sent }) => {
        const field = await composer(page).elementHandle();
        await keys.type("```\nhoist()\n```\nI do\nIt is free");
        await room.has("I do");
        for (const _ of "free") await keys.press("ArrowLeft");
        await compose(page, "いま");
        const before = await stateOf(field);
        assert.equal(before.value, "It is いまfree");

        await loadTools();
        assert.ok(await composer(page).evaluate((now, first) => now === first, field), "the textarea was replaced");
        assert.deepEqual(await stateOf(field), before);
        await keys.insertText("今");
        assert.equal(await field.inputValue(), "It is 今free");
        await keys.press("ControlOrMeta+z");
        assert.equal(await field.inputValue(), "It is free");
        await keys.type("\nDone\n");
        await room.has("Done");
        assert.deepEqual(await sent(), ["```\nhoist()\n```", "I do", "It is free", "Done"]);
    });

/** A message with a mention waits for the tools, and keeps its room and order. The draft keeps its room too. */
export const acrossRooms = (journey) =>
    withoutToolsYet(journey, async ({ page, keys, room, loadTools, sent }) => {
        await keys.type("@priya has it\nAsk her\nUnfinished");
        await roomLink(page, "tides").click();
        await page.getByRole("textbox", { name: "Message #tides" }).waitFor();
        assert.equal(await composer(page).inputValue(), "");
        await loadTools();
        await room.has("Ask her");
        assert.deepEqual(await sent(), [`<@${journey.community.people.priya.id}> has it`, "Ask her"]);
        await roomLink(page, "drydock").click();
        await page.getByRole("textbox", { name: "Message #drydock" }).waitFor();
        await keys.type(" thought");
        assert.equal(await composer(page).inputValue(), "Unfinished thought");
    });

export const withoutTools = (journey) =>
    withoutToolsYet(
        journey,
        async ({ page, keys, room, sent }) => {
            await page
                .locator("#composer")
                .getByRole("button", { name: /^Reload/ })
                .waitFor();
            await keys.type("Berth #4\nStill here\n");
            await room.has("Still here");
            assert.deepEqual(await sent(), ["Berth #4", "Still here"]);
        },
        (page) => page.route(TOOLS, (route) => route.abort()),
    );

/** Rich text replaces the textarea only after a composition has ended, and keeps the caret. */
export const inRichText = (journey) =>
    withoutToolsYet(
        journey,
        async ({ page, keys, room, loadTools, sent }) => {
            await keys.type("First\n**Two** coils");
            for (const _ of " coils") await keys.press("ArrowLeft");
            await keys.type(" ");
            await compose(page, "つな");
            const editor = page.waitForResponse("**/assets/rich-field-*.js");
            await loadTools();
            await withDeadline("the editor's script loads", (await editor).finished());
            await keys.insertText("綱");
            await hasCaret(page, "#composer");
            await page.locator("#composer [contenteditable=true] strong").waitFor();
            await until(async () => (await page.locator("#composer textarea").count()) === 0);
            await keys.type(" in\n");
            await room.has("**Two** 綱 in coils");
            assert.deepEqual(await sent(), ["First", "**Two** 綱 in coils"]);
        },
        (page) => page.evaluate(() => localStorage.setItem("hubbub.preferences", '{"writing":"rich"}')),
    );

/** End goes to the newest message before the list's keys have loaded, even if the browser's own scroll is cancelled. */
const endKey = (journey) =>
    withoutToolsYet(journey, async ({ page, room }) => {
        for (const who of ["ana", "sol", "priya"]) await room.say(who, `${"Heave\n".repeat(12)}says ${who}`);
        await sees(page, "says priya");
        const list = page.getByRole("main").getByRole("log");
        const below = () => list.evaluate((it) => it.scrollHeight - it.clientHeight - it.scrollTop);
        await page.evaluate(() => addEventListener("keydown", (event) => event.preventDefault()));
        await until(async () => {
            await list.press("Home");
            await list.evaluate((it) => it.scrollTo(0, 0));
            return (await below()) > 100;
        });
        await list.press("End");
        await until(async () => (await below()) < 4);
    });
