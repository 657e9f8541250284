/** The layout of long room names, search result headings, toasts and the connection banner. */

import assert from "node:assert/strict";
import { call, PASSWORD, until } from "../node.mjs";
import { chooseFrom, composer, pane, roomLink } from "../room.mjs";

const LONG = "FreeCodeCamp/CurriculumDevelopment";

export default async function looks({ node, open, community }) {
    const account = await call(node.url, null, "POST", "/v1/auth/register", { name: "lene", password: PASSWORD });
    const asLene = (...request) => call(node.url, account.access_token, ...request);
    await asLene("PUT", `/v1/communities/${community.community.id}/members/@me`);
    const { id } = await asLene("POST", "/v1/communities", { name: "Bytecamp" });
    const room = await asLene("POST", `/v1/communities/${id}/rooms`, { name: LONG });
    await asLene("POST", `/v1/rooms/${room.id}/messages`, { text: "A pontoon of code" });
    const group = await asLene("POST", "/v1/dms", { users: [community.people.tomas.id, community.people.maren.id] });
    const page = await open("lene", { path: `/rooms/${room.id}/search?q=pontoon`, locale: "en-GB" });

    // A result names its community only if that is not the open one.
    const heads = pane(page).getByRole("heading", { level: 3 });
    await heads.filter({ hasText: "Rivermouth" }).first().waitFor();
    assert.doesNotMatch(await heads.filter({ hasText: LONG }).textContent(), /Bytecamp/);

    // Right-to-left lines, quotes and lists share the right edge.
    await asLene("POST", `/v1/rooms/${room.id}/messages`, { text: "مرحبا\n\n> سلام\n\n- واحد" });
    const quote = page.getByRole("log").locator("blockquote");
    const gaps = await quote.evaluate(({ parentElement: all }) =>
        [...all.querySelectorAll("p")].map((line) => {
            const range = new Range();
            range.selectNodeContents(line);
            return all.getBoundingClientRect().right - range.getBoundingClientRect().right;
        }),
    );
    assert.ok(Math.max(...gaps) < 40, `the lines end ${gaps} px from the edge`);
    assert.equal(await quote.evaluate((one) => getComputedStyle(one).borderRightWidth), "3px");

    // A long name is cut at its end and has a tooltip, until the list is wide enough.
    const link = roomLink(page, LONG);
    await until(async () => (await link.getAttribute("data-tip")) === LONG);
    const drawn = (one) => [...one.querySelectorAll("*")].map((part) => getComputedStyle(part, "::after").content);
    assert.doesNotMatch(String(await link.evaluate(drawn)), /velopment/);
    await link.hover();
    await page.locator("[popover]").getByText(LONG).waitFor();
    const edge = page.getByRole("separator", { name: "Width of the room list" });
    for (let step = 0; step < 9; step++) await edge.press("ArrowRight");
    await until(async () => (await link.getAttribute("data-tip")) === null);
    const width = (await link.boundingBox()).width;
    await page.goto(`${node.url}/rooms/${group.id}`);
    await until(async () => (await link.boundingBox())?.width === width);

    // A group shows two avatars, in the room list and at the start of its history.
    for (const place of [roomLink(page, /Maren/), page.getByRole("log")]) {
        await until(async () => (await place.locator("span[style*='--hue']").count()) === 2);
    }

    // A toast is in the lower half and clear of the composer, on a phone too.
    for (const viewport of [page.viewportSize(), { width: 390, height: 844 }]) {
        await page.setViewportSize(viewport);
        await chooseFrom(page, "More", "Copy link");
        const toast = await page.locator("[role=status][aria-live] > div").last().boundingBox();
        const field = await page.locator("#composer").boundingBox();
        assert.ok(toast.y > viewport.height / 2);
        assert.ok(toast.x + toast.width <= field.x || toast.y + toast.height <= field.y);
    }

    // The banner causes no layout shift.
    const title = page.getByRole("heading", { level: 1 });
    const before = await title.boundingBox();
    await composer(page).waitFor();
    await node.kill();
    await page.getByRole("status").getByRole("button", { name: "Try again" }).waitFor();
    assert.deepEqual(await title.boundingBox(), before);
}
