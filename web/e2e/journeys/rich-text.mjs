/** The rich text editor: writing, sending, editing, pasting, and switching to and from Markdown. */

import assert from "node:assert/strict";
import { article, composer, holds, sees, toEnd } from "../room.mjs";
import { hasStored } from "../stage.mjs";

export default async function richText({ open, community: { rooms } }) {
    const path = `/rooms/${rooms.general}`;
    const [sol, priya] = await Promise.all([open("sol", { path }), open("priya", { path })]);
    const { keyboard: keys } = sol;
    const field = composer(sol);
    const toggle = sol.getByRole("main").getByRole("button", { name: "Rich text" });
    await toEnd(priya);

    // A Markdown draft carries over, with its caret.
    await field.fill("The **tide** table");
    await toggle.click();
    await field.locator("strong", { hasText: "tide" }).waitFor();
    await keys.type(" of `May`, says @mar");
    await sol.getByRole("option", { name: /Maren/ }).waitFor();
    await keys.press("Enter");
    await keys.press("Shift+Enter");
    for (const line of ["- high at 6", "low at 12", ""]) {
        await keys.type(line);
        await keys.press("Shift+Enter");
    }
    await keys.type("5 * 3 stays");

    // The draft is stored as Markdown, and survives a reload.
    await hasStored(sol, "3 stays");
    await sol.reload();
    await field.locator("li", { hasText: "low at 12" }).waitFor();
    await toggle.click();
    await field.and(sol.locator("textarea")).waitFor();
    const markdown = "The **tide** table of `May`, says @maren \n- high at 6\n- low at 12\n\n5 * 3 stays";
    await holds(field, markdown);
    await toggle.click();
    await field.locator("strong").waitFor();
    await field.press("Enter");

    await sees(priya, "low at 12");
    const message = article(priya, "low at 12");
    assert.equal(await message.locator("strong", { hasText: "tide" }).count(), 1);
    assert.equal(await message.locator("li").count(), 2);
    await message.getByRole("button", { name: "@Maren Lindqvist" }).waitFor();

    // Arrow-up in the empty field edits the last message, also in rich text.
    await field.press("ArrowUp");
    const editor = sol.getByRole("textbox", { name: "Edit message" });
    await editor.locator("code", { hasText: "May" }).waitFor();
    await keys.type(" 15");
    await keys.press("Enter");
    await sees(priya, "5 * 3 stays 15");

    // Pasted HTML keeps only its formatting.
    await field.click();
    await field.evaluate((element) => {
        const clipboardData = new DataTransfer();
        const words = "from <span style='font-style: italic' onclick='a()'>elsewhere</span><img src='/x.png'>";
        clipboardData.setData("text/html", `<h1>Notes</h1><p>${words}</p>`);
        element.dispatchEvent(new ClipboardEvent("paste", { clipboardData, bubbles: true, cancelable: true }));
    });
    await field.press("Enter");
    await article(priya, "Notes").locator("em", { hasText: "elsewhere" }).waitFor();
}
