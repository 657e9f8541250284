/** Searching by text, author and room, and opening a result in context. */

import assert from "node:assert/strict";
import { composer, holds, pane, sees, toEnd, write } from "../room.mjs";
import { holdBack } from "../stage.mjs";

export default async function search({ open, community: { rooms } }) {
    const page = await open("ana", { path: `/rooms/${rooms.general}` });
    await toEnd(page);
    const field = pane(page).getByRole("combobox", { name: "Search messages" });
    const found = (words) => pane(page).getByRole("link", { name: words });
    const results = (count) => pane(page).getByText(count, { exact: true }).first().waitFor();
    const submit = async (words) => {
        await field.fill(words);
        await field.press("Enter");
    };

    // Ctrl-F searches the current room, and finds a message that was just sent.
    await write(page, "The spare anchor is behind the boat shed.");
    await sees(page, "spare anchor");
    await composer(page).press("Control+f");
    await pane(page).getByRole("button", { name: "in: #general" }).waitFor();
    // An empty query shows hints instead of a loading state.
    await pane(page).getByRole("heading", { name: "Narrow it down" }).waitFor();
    await page.keyboard.type("anchors");
    await page.keyboard.press("Enter");
    await found("spare anchor").waitFor();
    assert.equal(await pane(page).locator("mark").first().textContent(), "anchor");

    // Text typed while the search pane and the shortcuts are loading is not sent to the room.
    const yuki = await open("yuki", { path: "/appearance.js" });
    const release = await holdBack(yuki, /\/assets\/(search-pane|soon)-.*\.js$/);
    await yuki.goto(new URL(`/rooms/${rooms.general}`, yuki.url()).href);
    await composer(yuki).press("Control+f");
    await yuki.keyboard.type("anchors\n");
    release();
    await pane(yuki).getByRole("link", { name: "spare anchor" }).waitFor();
    await holds(composer(yuki), "");
    await toEnd(yuki);
    assert.equal(
        await yuki
            .getByRole("article")
            .filter({ hasText: /anchors/ })
            .count(),
        0,
    );

    // Without the room filter, results from other rooms open beside the pane.
    await field.press("Home");
    await field.press("Backspace");
    await submit("boots OR drill");
    await results("2 results");
    await found("Bring boots").click();
    await page.getByRole("heading", { level: 1, name: "tides" }).waitFor();
    await sees(page, "Bring boots");
    await found("drill bits").click();
    await page.getByRole("heading", { level: 1, name: "boat-shed" }).waitFor();
    await page.goBack();
    await page.getByRole("heading", { level: 1, name: "tides" }).waitFor();
    await page.reload();
    await sees(page, "Bring boots");
    await results("2 results");

    // A reply opens in its thread.
    await submit("resistor drawer");
    await found("resistor").click();
    await page.getByRole("main").getByRole("heading", { name: "Thread" }).waitFor();
    await page.getByRole("main").getByText("I opened it.").waitFor();

    // Filters are suggested, and chosen without a mouse.
    await field.fill("from:sol");
    await pane(page)
        .getByRole("option", { name: /Sol Okafor/ })
        .waitFor();
    await field.press("Enter");
    await found("coffee machine").waitFor();
    await submit("cake");
    await found("They have been in my car").waitFor({ state: "detached" });
    await pane(page).getByText("Nothing was found.").last().waitFor();
    await pane(page).getByText("Try it without").waitFor();

    // An invalid filter is named in the error.
    await submit("before:2026-02-31");
    await pane(page).getByRole("alert").getByText("2026-02-31").last().waitFor();
    await pane(page).getByRole("button", { name: "Close" }).click();
    await field.waitFor({ state: "detached" });

    // A mention is found by the name that it shows, and another product's filter is pointed out.
    const query = encodeURIComponent('"okafor you are forgiven" OR with:sol');
    const reader = await open("yuki", { path: `/rooms/${rooms.general}/search?q=${query}` });
    await pane(reader).locator("mark").getByText("Sol Okafor").waitFor();
    await pane(reader).getByText("is not a filter here").waitFor();

    const phone = await open("dmitri", { phone: true, path: `/rooms/${rooms.general}/search?q=boots` });
    await phone.getByRole("link", { name: "Bring boots" }).tap();
    await sees(phone, "Bring boots");
    await composer(phone).waitFor();
    await phone.goBack();
    await phone.getByRole("link", { name: "Bring boots" }).waitFor();
}
