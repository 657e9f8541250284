/** A phone shows one view at a time, without horizontal overflow. */

import assert from "node:assert/strict";
import { composer, sees, toEnd } from "../room.mjs";

export default async function phone({ open }) {
    const page = await open("dmitri", { phone: true });
    const fits = async () => {
        const width = await page.evaluate(() => document.documentElement.scrollWidth);
        assert.ok(width <= 390, `${page.url()} is ${width} px wide`);
    };
    await page.getByRole("link", { name: /^general/ }).tap();
    await toEnd(page);
    await fits();
    await composer(page).fill("From the boat");
    await page.getByRole("button", { name: "Send" }).tap();
    await sees(page, "From the boat");
    await page.getByRole("button", { name: "Members" }).tap();
    await page.getByRole("heading", { name: "Members" }).waitFor();
    await composer(page).waitFor({ state: "hidden" });
    await fits();
    await page.getByRole("button", { name: "Close" }).tap();
    await page.getByRole("button", { name: "Back to the list" }).tap();
    await page.getByRole("link", { name: /^boat-shed/ }).waitFor();
    await fits();
}
