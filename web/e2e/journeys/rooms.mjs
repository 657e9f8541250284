/** A room is created, renamed, reordered and deleted while another member watches. */

import assert from "node:assert/strict";
import { until } from "../node.mjs";
import { chooseFrom, roomLink, sees, write } from "../room.mjs";
import { holdBack } from "../stage.mjs";

export default async function rooms({ open, as, community: { community } }) {
    const settings = `/communities/${community.id}/settings/rooms`;
    const [ana, tomas] = await Promise.all([
        open("ana", { path: settings, hasServiceWorker: false }),
        open("tomas", { path: settings }),
    ]);
    // A member without the permission does not see the management sections.
    await tomas.getByRole("heading", { name: "Overview" }).waitFor();
    assert.equal(await tomas.getByRole("link", { name: "Ownership" }).count(), 0);
    await tomas.getByRole("link", { name: "Back to chat" }).click();

    const release = await holdBack(ana, "**/assets/new-room-dialog-*.js");
    await ana.getByRole("button", { name: "New room" }).click();
    // Text typed while the dialog is loading goes into it.
    await ana.keyboard.type("tides\n");
    release();
    const dialog = ana.getByRole("dialog");
    await dialog.getByText("This name is already taken.").waitFor();
    await dialog.getByLabel("Name").fill("lost-and-found");
    await dialog.getByLabel("Topic").fill("One glove at a time");
    await dialog.getByRole("button", { name: "Create" }).click();
    await ana.getByRole("heading", { level: 1, name: "lost-and-found" }).waitFor();
    await write(ana, "One glove, blue.");
    await roomLink(tomas, /^lost-and-found/).click();
    await sees(tomas, "One glove, blue.");

    await chooseFrom(ana, "More", "Room settings…");
    await dialog.getByLabel("Name").fill("gloves");
    await dialog.getByRole("button", { name: "Save" }).click();
    await roomLink(tomas, /^gloves/).waitFor();
    await tomas.getByRole("heading", { level: 1, name: "gloves" }).waitFor();

    const names = async () =>
        (await as("ana", "GET", `/v1/communities/${community.id}/rooms`)).items.map((room) => room.name);
    await ana.goto(new URL(settings, ana.url()).href);
    const handle = ana.getByRole("button", { name: "Move gloves" });
    await handle.focus();
    const before = (await names()).indexOf("gloves");
    await ana.keyboard.press("ArrowUp");
    assert.equal(await handle.evaluate((button) => button === document.activeElement), true);
    await until(async () => (await names()).indexOf("gloves") === before - 1);

    await ana.getByRole("button", { name: "Settings of gloves" }).click();
    await dialog.getByRole("button", { name: "Delete room" }).click();
    await dialog.getByLabel("Type gloves to confirm").fill("gloves");
    await dialog.getByRole("button", { name: "Delete permanently" }).click();
    await tomas.getByText("This room does not exist, or you do not have access to it.").waitFor();
    await roomLink(tomas, /^gloves/).waitFor({ state: "detached" });
}
