/** A link to a message still leads there after signing in. */

import assert from "node:assert/strict";
import { PASSWORD } from "../node.mjs";
import { sees } from "../room.mjs";

export default async function links({ open, community: { rooms, said } }) {
    const path = `/rooms/${rooms.general}/${said[0].seq}`;
    const page = await open(null, { path });
    await page.getByLabel("Username").fill("maren");
    await page.getByLabel("Password", { exact: true }).fill("not the password");
    await page.getByRole("button", { name: "Sign in" }).click();
    await page.getByText("That username and password do not match.").waitFor();
    await page.getByLabel("Password", { exact: true }).fill(PASSWORD);
    await page.getByRole("button", { name: "Sign in" }).click();
    await sees(page, "The new pontoon is in the water");
    assert.equal(await page.evaluate(() => location.pathname), path);
    await page.reload();
    await sees(page, "The new pontoon is in the water");
}
