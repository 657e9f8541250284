/** `/me` and `/shrug`, in Markdown and in rich text, in a conversation. */

import assert from "node:assert/strict";
import { button } from "../club.mjs";
import { article, composer, sees } from "../room.mjs";

export default async function textCommands({ open, community: { rooms } }) {
    const page = await open("ana", { path: `/rooms/${rooms.direct}` });
    await button(page, "Rich text").waitFor();
    for (const editor of ["Markdown", "rich text"]) {
        await composer(page).pressSequentially("/");
        await page.getByRole("option", { name: /^shrug/ }).waitFor();
        await page.keyboard.type(`m\nwaves to @yuki in ${editor}\n`);
        assert.equal(await article(page, editor).locator("em").textContent(), `waves to @Yuki Tanaka in ${editor}`);
        await page.keyboard.type(`/shrug ${editor} it is\n`);
        await sees(page, `${editor} it is ¯\\_(ツ)_/¯`);
        await button(page, "Rich text").click();
        await page.locator("[contenteditable=true]").waitFor({ state: editor === "Markdown" ? "visible" : "detached" });
    }
}
