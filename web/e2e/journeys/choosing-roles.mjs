/** The owner makes roles from presets; a newcomer chooses one on the welcome page, and their name takes its colour. */

import assert from "node:assert/strict";
import { assertAccessible } from "../axe.mjs";
import { button, confirm, inOwnCommunity } from "../club.mjs";
import { until } from "../node.mjs";
import { article, write } from "../room.mjs";

export default function choosingRoles({ node, open }) {
    return inOwnCommunity(node, ["cora", "wim"], async ({ api, room, as, idOf, settings }) => {
        const cora = await open("cora", { path: `${settings}/roles` });
        const dialog = cora.getByRole("dialog");
        await button(cora, "New role").click();
        await dialog.getByRole("button", { name: /^Moderator/ }).click();
        await assertAccessible(cora, "new role");
        await confirm(cora, "Save");
        await cora.getByText(/Manage messages.*Ban members/).waitFor();

        await button(cora, "New role").click();
        await dialog.getByLabel("Name", { exact: true }).fill("Rowers");
        await dialog.getByRole("button", { name: /^Helper/ }).click();
        await dialog.getByLabel("Another colour").fill("#ffff00");
        await dialog.getByRole("switch", { name: "Members can choose it themselves" }).check();
        await dialog.getByText("Moderating", { exact: true }).click();
        await dialog.getByRole("switch", { name: "Pin messages", disabled: true, checked: false }).waitFor();
        await assertAccessible(cora, "permissions of a role");
        await confirm(cora, "Save");
        const rowers = (await as("cora", "GET", `${api}/roles`)).items.find(({ name }) => name === "Rowers");
        assert.deepEqual([rowers.self_assignable, rowers.permissions], [true, "0"]);

        await as("wim", "DELETE", `${api}/members/@me`);
        await as("cora", "PUT", `${api}/welcome`, { text: "Ahoy!", rules: ["Be kind."], rooms: [] });
        await as("wim", "PUT", `${api}/members/@me`);
        const held = async () => (await as("cora", "GET", `${api}/members/${idOf("wim")}`)).roles;
        const wim = await open("wim", { path: `/rooms/${room}` });
        await wim.getByRole("checkbox", { name: "Rowers" }).check();
        assert.equal(await wim.getByRole("dialog").getByRole("checkbox").count(), 1);
        await until(async () => (await held()).includes(rowers.id));
        await assertAccessible(wim, "welcome page");
        await confirm(wim, "Accept the rules");

        await write(wim, "Oars ready.");
        const name = button(article(wim, "Oars ready."), "Wim");
        const colour = () => name.evaluate((element) => getComputedStyle(element).color);
        await until(async () => /^color\(srgb (0\.3\d+) \1 0\)$/.test(await colour()));
        await wim.emulateMedia({ colorScheme: "dark" });
        await until(async () => (await colour()) === "color(srgb 1 1 0)");

        await button(cora, "Moderator: 0 members").click();
        await button(cora, "Add people").click();
        await dialog.getByText("@wim").click();
        await button(cora, "Give role").click();
        await button(cora, "Take the role from Wim").waitFor();
        assert.equal((await held()).length, 2);
        await assertAccessible(cora, "members of a role");
        await button(cora, "Take the role from Wim").click();
        await dialog.getByText("Nobody has this role yet.").waitFor();
        await confirm(cora, "Close");
        await button(cora, "Rowers: 1 member").waitFor();

        await name.click();
        await button(wim, "Nickname and roles").click();
        await wim.getByRole("checkbox", { name: "Rowers" }).uncheck();
        await confirm(wim, "Save");
        assert.deepEqual(await held(), []);
        await until(async () => (await colour()).startsWith("rgb("));
    });
}
