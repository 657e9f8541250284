/** The owner deletes a rude message, and then removes its author. */

import { call, caller, PASSWORD } from "../node.mjs";
import { article, choose, roomLink, sees, toEnd, write } from "../room.mjs";

export default async function moderation({ node, open, community: { community, rooms } }) {
    await call(node.url, null, "POST", "/v1/auth/register", { name: "gull", password: PASSWORD, display: "Gull" });
    const asGull = await caller(node.url, "gull");
    await asGull("PUT", `/v1/communities/${community.id}/members/@me`);
    const path = `/rooms/${rooms.general}`;
    const [ana, gull] = await Promise.all([open("ana", { path }), open("gull", { path })]);
    await Promise.all([toEnd(ana), toEnd(gull)]);

    await write(gull, "Your boats are ugly.");
    await sees(ana, "Your boats are ugly.");
    await choose(ana, "Your boats are ugly.", "Delete");
    const dialog = ana.getByRole("dialog");
    await dialog.getByLabel("Reason (optional)").fill("Be kind to boats.");
    await dialog.getByRole("button", { name: "Delete" }).click();
    await article(gull, "Your boats are ugly.").waitFor({ state: "detached" });

    await write(gull, "And slow!");
    await sees(ana, "And slow!");
    await ana.getByRole("article").getByRole("button", { name: "Gull", exact: true }).last().click();
    await dialog.getByRole("button", { name: "Remove…" }).click();
    await dialog.getByRole("button", { name: "Remove", exact: true }).click();
    await gull.getByText("This room does not exist, or you do not have access to it.").waitFor();
    await roomLink(gull, /^general/).waitFor({ state: "detached" });
}
