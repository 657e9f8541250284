/** An owner publishes a room, and a visitor reads its current state without an account or JavaScript. */

import assert from "node:assert/strict";
import { article, choose, chooseFrom, sees, write } from "../room.mjs";

export default async function published({ open, community: { rooms } }) {
    const path = `/rooms/${rooms.tides}`;
    const [ana, tomas] = await Promise.all([open("ana", { path }), open("tomas", { path })]);
    await sees(tomas, "High water");
    await write(tomas, "Bring a torch to the lower ladder.");
    await sees(tomas, "Bring a torch");
    await write(tomas, "And a rope.");

    await publish(ana, true);
    await tomas.getByRole("link", { name: "On the web" }).waitFor();
    await tomas.getByText("published the room on the web").waitFor();

    const stranger = await open(null, { path: "/c" });
    await stranger.getByRole("link", { name: "Rivermouth" }).click();
    await stranger.getByRole("link", { name: "#tides" }).click();
    await stranger.getByText("Bring a torch").waitFor();
    await stranger.getByText("Tomás Rey").first().waitFor();
    assert.equal(await stranger.locator("script").count(), 0);

    // Deleted messages and hidden names disappear at once.
    await choose(tomas, "And a rope", "Delete");
    await tomas.getByRole("dialog").getByRole("button", { name: "Delete" }).click();
    await article(tomas, "And a rope").waitFor({ state: "detached" });
    await tomas.goto(new URL("/settings/profile", tomas.url()).href);
    await tomas.getByRole("switch", { name: "Show my name on published rooms" }).click();
    await tomas.getByRole("switch", { name: "Show my name on published rooms", checked: false }).waitFor();
    await stranger.reload();
    await stranger.getByText("Bring a torch").waitFor();
    await stranger.getByText("a member", { exact: true }).first().waitFor();
    assert.equal(await stranger.getByText("And a rope").count(), 0);
    assert.equal(await stranger.getByText("Tomás Rey").count(), 0);

    await publish(ana, false);
    await tomas.goBack();
    await tomas.getByRole("link", { name: "On the web" }).waitFor({ state: "detached" });
    assert.equal((await stranger.reload()).status(), 404);
    await stranger.getByRole("heading", { name: "There is nothing here" }).waitFor();
}

async function publish(page, isPublished) {
    await chooseFrom(page, "More", "Room settings…");
    const dialog = page.getByRole("dialog");
    await dialog.getByLabel("Published on the web").setChecked(isPublished);
    await dialog.getByRole("button", { name: "Save" }).click();
    await dialog.waitFor({ state: "detached" });
}
