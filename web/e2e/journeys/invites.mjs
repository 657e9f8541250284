/** A visitor registers through a single-use invite link, and writes in the community. */

import assert from "node:assert/strict";
import { chooseFrom, composer, roomLink, sees, toEnd } from "../room.mjs";

export default async function invites({ open, community: { rooms } }) {
    const ana = await open("ana", { path: `/rooms/${rooms.general}` });
    await toEnd(ana);
    await chooseFrom(ana, "Rivermouth: menu", "Invite people…");
    const dialog = ana.getByRole("dialog");
    await dialog.getByLabel("Can be used").selectOption("1");
    await dialog.getByRole("button", { name: "New link" }).click();
    await dialog.getByText(/It works once/).waitFor();
    const { pathname } = new URL(await dialog.getByLabel("Invite link").inputValue());

    const wren = await open(null, { path: pathname, phone: true });
    await wren.getByRole("heading", { name: "Rivermouth" }).waitFor();
    await wren.getByRole("link", { name: "Create an account" }).click();

    // Errors appear beside their fields, and the first invalid field gets the focus.
    const [name, password] = [wren.getByLabel("Username"), wren.getByLabel("Password", { exact: true })];
    await name.fill("yuki");
    await password.fill("short");
    await wren.getByRole("button", { name: "Create account" }).click();
    await wren.getByText("Use 10 characters or more.").waitFor();
    assert.equal(await password.evaluate((field) => field === document.activeElement), true);
    await password.fill("a first long one");
    await wren.getByRole("button", { name: "Create account" }).click();
    await wren.getByText("yuki is taken").waitFor();
    await name.fill("Wren");
    await wren.getByRole("button", { name: "Create account" }).click();

    await roomLink(wren, /^general/).tap();
    await composer(wren).fill("Thank you for having me!");
    await wren.getByRole("button", { name: "Send" }).tap();
    await sees(ana, "Thank you for having me!");

    const late = await open(null, { path: pathname });
    await late.getByRole("heading", { name: "This invite is no longer valid" }).waitFor();
}
