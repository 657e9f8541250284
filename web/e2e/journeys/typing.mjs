/** Messages are sent exactly as typed, even with fast typing and a slow server. */

import assert from "node:assert/strict";
import { until } from "../node.mjs";
import { article, composer, sees } from "../room.mjs";
import { blankPage, hasCaret, holdableSocket, holdBack, inOwnRoom } from "../stage.mjs";
import { sameField } from "./early-typing.mjs";

const MEMBERS = /\/mention-suggestions\b/;

export default async function typing(journey) {
    for (const step of [sameField, names, namesInRichText, editing]) await step(journey);
}

/** Yuki's page in a room where only Ana has written, so the client knows no other member. */
const withPage = (journey, writing, play) =>
    inOwnRoom(journey, "slipway", async (room) => {
        await room.say("ana", "Who has the crane?");
        const page = await blankPage(journey.open, "yuki");
        await page.evaluate(
            (it) => localStorage.setItem("hubbub.preferences", JSON.stringify({ writing: it })),
            writing,
        );
        const socket = await holdableSocket(page);
        await page.visit(room.path);
        await page.getByRole("button", { name: "Preview" }).waitFor();
        if (writing === "rich") await page.locator("#composer [contenteditable=true]").waitFor();
        await composer(page).focus();
        await play({
            page,
            keys: page.keyboard,
            room,
            socket,
            mention: (name) => `<@${journey.community.people[name].id}>`,
        });
        await page.close();
    });

export const namesInRichText = (journey) => names(journey, "rich");

export const names = (journey, writing = "markdown") =>
    withPage(journey, writing, async ({ page, keys, room, mention }) => {
        /** Types while the name look-up is held back. */
        const typeAhead = async (letters) => {
            const release = await holdBack(page, MEMBERS);
            await keys.type(letters);
            release();
        };
        await keys.type("thanks @");
        await page.getByRole("option", { name: /Ana/ }).waitFor();
        await typeAhead("priya\nnext\n");
        await room.has("next");
        assert.deepEqual((await room.texts()).slice(1), [`thanks ${mention("priya")}`, "next"]);

        // No list opens for a name that is typed without a pause.
        await typeAhead("@dmitri has it\nin order\n");
        await room.has("in order");
        assert.deepEqual((await room.texts()).slice(3), [`${mention("dmitri")} has it`, "in order"]);

        const release = await holdBack(page, MEMBERS);
        await keys.type("@tom");
        await keys.press("Tab");
        await keys.type("and @mar\ntoo\n");
        release();
        await room.has(`${mention("tomas")} and ${mention("maren")} too`);

        await keys.type("see #t");
        await page.getByRole("option").first().waitFor();
        await keys.type("id\n:ta");
        await page.getByRole("option").first().waitFor();
        await keys.type("co\n\n");
        await room.has(`see <#${journey.community.rooms.tides}> 🌮`);
    });

export const editing = (journey) =>
    withPage(journey, "markdown", async ({ page, keys, room, socket, mention }) => {
        await keys.type("First\n");
        await room.has("First");

        // Arrow-up edits a message that is still being sent, before the editor has loaded.
        const releaseEditor = await holdBack(page, "**/assets/message-editor-*.js");
        socket.hold();
        await keys.type("Second\n");
        await keys.press("ArrowUp");
        await keys.type(" for @priya\nThird\nFou");
        socket.release();
        releaseEditor();
        await room.has(`Second for ${mention("priya")}`);
        await keys.type("rth\n");
        await room.has("Fourth");
        assert.deepEqual((await room.texts()).slice(1), ["First", `Second for ${mention("priya")}`, "Third", "Fourth"]);

        // Text typed while an edit is being saved becomes the next message.
        await keys.press("ArrowUp");
        await hasCaret(page, "article");
        socket.hold();
        await keys.type(" by @mar\n\nFifth\n");
        await sees(page, "Fifth");
        socket.release();
        await room.has(`Fourth by ${mention("maren")}`);
        await room.has("Fifth");
        const toolbar = page.getByRole("toolbar", { name: "Message actions" });
        await article(page, "Fourth").getByText("(edited)").waitFor();
        await toolbar.waitFor({ state: "detached" });

        // After Escape closes a menu, "t" and "r" are typed as text instead of acting as shortcuts.
        await article(page, "crane").click({ button: "right" });
        await page.getByRole("menu").waitFor();
        await keys.press("Escape");
        await keys.type("tere");
        assert.equal(await composer(page).inputValue(), "tere");
        await toolbar.waitFor({ state: "detached" });
        await article(page, "crane").hover({ position: { x: 200, y: 10 } });
        await toolbar.waitFor();

        const fonts = () =>
            composer(page).evaluate((field) =>
                [...field.parentElement.children].map((it) => getComputedStyle(it).fontFamily),
            );
        assert.ok((await fonts()).every((font) => !font.includes("Mono")));
        await composer(page).fill("```js\nlet tide;");
        await until(async () => (await fonts()).every((font) => font.includes("Mono")));
    });
