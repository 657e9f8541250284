/** One dialog creates a private category. A room moved into it is hidden once it uses the category's permissions. */

import assert from "node:assert/strict";
import { assertAccessible } from "../axe.mjs";
import { button, confirm, inOwnCommunity } from "../club.mjs";

export default function categories({ node, open }) {
    return inOwnCommunity(node, ["cora", "colin"], async ({ id, api, room, as, idOf }) => {
        await as("cora", "POST", `${api}/roles`, { name: "Watch" });
        await as("cora", "POST", `${api}/rooms`, { name: "mod-chat" });
        const colin = await open("colin", { path: `/rooms/${room}` });
        const link = colin.getByRole("link", { name: /^mod-chat/ });
        await link.waitFor();

        const cora = await open("cora", { path: `/communities/${id}/settings/rooms` });
        await button(cora, "New category").click();
        await cora.getByLabel("Category name").fill("Staff");
        await cora.getByLabel("Private category").check();
        await cora.getByRole("combobox", { name: "Roles that can see it" }).click();
        await assertAccessible(cora, "new category");
        await cora.getByRole("option", { name: "Watch" }).click();
        await cora.getByLabel("New role that can see it").fill("Crew");
        await cora.getByLabel("First room").fill("bridge");
        await confirm(cora, "Create category");
        const seesBridge = async () =>
            (await as("colin", "GET", `${api}/rooms`)).items.some(({ name }) => name === "bridge");
        const { items: roles } = await as("cora", "GET", `${api}/roles`);
        for (const name of ["Watch", "Crew"]) {
            const held = `${api}/members/${idOf("colin")}/roles/${roles.find((role) => role.name === name).id}`;
            assert.equal(await seesBridge(), false);
            await as("cora", "PUT", held);
            assert.equal(await seesBridge(), true);
            await as("cora", "DELETE", held);
        }

        await cora.locator("[data-room]", { hasText: "mod-chat" }).getByRole("button").last().click();
        await cora.getByLabel("Category").fill("STAFF");
        await button(cora, "Save").click();
        await cora.getByRole("heading", { name: "Use the permissions of Staff?" }).waitFor();
        await confirm(cora, "Use them");
        await link.waitFor({ state: "detached" });
    });
}
