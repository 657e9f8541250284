/** Markdown rendering: literal punctuation, link boundaries, heading levels and emoji sizes. */

import assert from "node:assert/strict";
import { call } from "../node.mjs";
import { article, sees } from "../room.mjs";

const styleOf = (element, name) => element.evaluate((node, name) => getComputedStyle(node)[name], name);

export default async function markdown({ node, open, community: { community, people } }) {
    const post = (path, body) => call(node.url, people.ana.token, "POST", path, body);
    const room = await post(`/v1/communities/${community.id}/rooms`, { name: "signs" });
    const path = String.raw`C:\Users\.ssh\config`;
    for (const text of [
        "### Tides\n###### Heights\n# Ropes",
        `>50% of us keep it in ${path}, \\*really\\*`,
        "„https://example.org/x“ [![build](https://example.org/b.svg)](https://example.org/ci)",
        ":shipit:",
        ":wave:",
        `Hey <@${people.yuki.id}> look`,
    ]) {
        await post(`/v1/rooms/${room.id}/messages`, { text });
    }
    const page = await open("yuki", { path: `/rooms/${room.id}` });

    await sees(page, `>50% of us keep it in ${path}, *really*`);
    const links = article(page, "build").locator("a[target]");
    assert.deepEqual(await links.evaluateAll((all) => all.map(({ href }) => href)), [
        "https://example.org/x",
        "https://example.org/ci",
    ]);
    const headings = article(page, "Heights").getByRole("heading");
    assert.deepEqual(await headings.evaluateAll((all) => all.map(({ tagName }) => tagName)), ["H2", "H3", "H2"]);

    const sizeOf = async (text) => Number.parseFloat(await styleOf(page.getByRole("log").getByText(text), "fontSize"));
    const usual = await sizeOf("of us keep");
    assert.ok((await sizeOf("👋")) > 2 * usual, "an emoji by itself is large");
    assert.equal(await sizeOf(":shipit:"), usual);
    assert.ok((await sizeOf("Ropes")) > (await sizeOf("Tides")), "a heading's size follows its Markdown level");
    assert.equal(await styleOf(article(page, "Hey").getByRole("button", { name: /^@Yuki/ }), "paddingLeft"), "0px");
}
