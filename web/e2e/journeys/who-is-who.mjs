/** Nobody passes for a moderator, and a moderator from the preset is offered exactly what works. */

import assert from "node:assert/strict";
import { assertAccessible } from "../axe.mjs";
import { button, confirm, inOwnCommunity } from "../club.mjs";
import { article, choose } from "../room.mjs";

export default function whoIsWho({ node, open }) {
    return inOwnCommunity(node, ["ottla", "maike", "mattis", "imke"], async ({ api, room, as, idOf, settings }) => {
        const give = (role, name) => as("ottla", "PUT", `${api}/members/${idOf(name)}/roles/${role.id}`);
        await give(await as("ottla", "POST", `${api}/roles`, { name: "Regular", colour: "#e64ba5" }), "imke");
        const ottla = await open("ottla", { path: `${settings}/roles` });
        await button(ottla, "New role").click();
        await ottla
            .getByRole("dialog")
            .getByRole("button", { name: /^Moderator/ })
            .click();
        await confirm(ottla, "Save");
        const moderator = (await as("ottla", "GET", `${api}/roles`)).items.find(({ name }) => name === "Moderator");
        assert.equal(moderator.position, 2);
        for (const name of ["maike", "mattis"]) await give(moderator, name);
        await as("imke", "PATCH", `${api}/members/@me`, { nickname: "Maike" });
        await as("maike", "POST", `/v1/rooms/${room}/messages`, { text: "Welcome aboard." });
        await as("imke", "POST", `/v1/rooms/${room}/messages`, { text: "Trust me." });

        const mattis = await open("mattis", { path: `/rooms/${room}` });
        const [real, copy] = ["Welcome aboard.", "Trust me."].map((words) => article(mattis, words));
        await real.getByText("@maike").waitFor();
        await copy.getByText("@imke").waitFor();
        await real.getByLabel("Staff").waitFor();
        assert.equal(await copy.getByLabel("Staff").count(), 0);
        await assertAccessible(mattis, "namesakes");

        const ranks = mattis.waitForResponse((response) => response.url().includes(`ids=${idOf("mattis")}`));
        await real.click({ button: "right" });
        await (await ranks).finished();
        await mattis.getByRole("menuitem", { name: "Copy text" }).hover();
        assert.equal(await mattis.getByRole("menuitem", { name: /^(Warn|Time out|Ban)/ }).count(), 0);
        await mattis.keyboard.press("Escape");
        await choose(mattis, "Trust me.", "Warn…");
        await mattis.getByLabel("Reason").fill("Use your own name.");
        await confirm(mattis, "Warn");

        await as("imke", "PATCH", `${api}/members/@me`, { nickname: null });
        await real.getByText("@maike").waitFor({ state: "detached" });
    });
}
