/** From the banner of raid mode, a moderator reviews the newcomers, lets one in, bans the others and ends it. */

import assert from "node:assert/strict";
import { assertAccessible } from "../axe.mjs";
import { button, confirm, inOwnCommunity, section } from "../club.mjs";
import { composer } from "../room.mjs";

export default function raid({ node, open }) {
    return inOwnCommunity(node, ["runa", "fern", "raider1", "raider2", "raider3"], async ({ api, room, as }) => {
        await as("runa", "POST", `${api}/roles`, { name: "Crew" });
        const runa = await open("runa", { path: `/rooms/${room}` });
        await composer(runa).waitFor();
        await as("runa", "PUT", `${api}/raid-mode`, { for_s: 3_600 });
        const banner = runa.getByRole("region", { name: "Raid mode" });
        await banner.waitFor();
        await assertAccessible(runa, "raid mode");
        await button(banner, "Review newcomers").click();

        const names = () => runa.locator("tbody p > bdi").allTextContents();
        await runa.getByText("5 members").waitFor();
        assert.deepEqual(await names(), ["Raider3", "Raider2", "Raider1", "Fern", "Runa"]);
        await runa.getByLabel("Select Fern").press("Space");
        await assertAccessible(runa, "selected members");
        await button(runa, "Roles…").click();
        await runa.getByRole("dialog").getByRole("combobox").selectOption({ label: "Crew" });
        await confirm(runa, "Assign role");
        await runa.getByRole("row", { name: /Fern Crew/ }).waitFor();

        await runa.getByLabel("Find a member").fill("raid");
        await runa.getByText("3 members").waitFor();
        await runa.getByLabel("Select all on this page").check();
        await button(runa, "Ban…").click();
        await runa.getByRole("heading", { name: "Ban 3 members" }).waitFor();
        await confirm(runa, "Ban and delete");
        await runa.getByText("No members found.").waitFor();
        assert.equal((await as("runa", "GET", `${api}/bans`)).items.length, 3);

        await button(runa, "Reset filters").click();
        await runa.getByLabel("Role", { exact: true }).selectOption({ label: "Crew" });
        await runa.getByText("1 member", { exact: true }).waitFor();
        assert.deepEqual(await names(), ["Fern"]);

        await section(runa, "Back to chat");
        await button(banner, "End raid mode").click();
        await button(banner, "Yes, end it").click();
        await banner.waitFor({ state: "detached" });
        assert.equal((await as("runa", "GET", `${api}/raid-mode`)).until, null);
    });
}
