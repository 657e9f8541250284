/** Personal settings: display name, theme and notification levels. */

import assert from "node:assert/strict";
import { article, chooseFrom, holds, roomLink, toEnd } from "../room.mjs";

export default async function settings({ open, community: { rooms } }) {
    const tomas = await open("tomas", { path: "/settings" });
    const name = tomas.getByLabel("Name", { exact: true });
    await name.fill("Tomás R.");
    // A form keeps unsaved input across navigation.
    await tomas.getByRole("link", { name: "Appearance" }).click();
    await tomas.getByRole("radio", { name: "Dark" }).click();
    await tomas.getByRole("link", { name: "Profile" }).click();
    await holds(name, "Tomás R.");
    await tomas.getByRole("button", { name: "Save" }).click();
    await tomas.getByText("Saved.").waitFor();

    await tomas.reload();
    await name.waitFor();
    assert.equal(await tomas.evaluate(() => getComputedStyle(document.documentElement).colorScheme), "dark");

    await tomas.goto(new URL(`/rooms/${rooms.general}`, tomas.url()).href);
    await toEnd(tomas);
    await article(tomas, "The second digit jumps about").getByRole("button", { name: "Tomás R." }).waitFor();
    await chooseFrom(tomas, /^Notifications/, "Nothing");
    await roomLink(tomas, /^general.*muted/).waitFor();
    await tomas.goto(new URL("/settings/notifications", tomas.url()).href);
    await tomas.getByLabel("Notifications for general").selectOption("Mentions and replies");
    await tomas.getByRole("link", { name: "Back to chat" }).click();
    await roomLink(tomas, /^general$/).waitFor();
}
