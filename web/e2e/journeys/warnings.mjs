/** A member is warned and acknowledges it. The moderator finds that on the member's card, and adds a note. */

import assert from "node:assert/strict";
import { assertAccessible } from "../axe.mjs";
import { button, confirm, inOwnCommunity } from "../club.mjs";
import { article, choose, sees } from "../room.mjs";

export default function warnings({ node, open }) {
    return inOwnCommunity(node, ["wilma", "bruno"], async ({ api, room, as, idOf, settings }) => {
        await as("bruno", "POST", `/v1/rooms/${room}/messages`, { text: "Learn to sail." });
        const path = `/rooms/${room}`;
        const [wilma, bruno] = await Promise.all([open("wilma", { path }), open("bruno", { path })]);
        await sees(bruno, "Learn to sail.");
        await choose(wilma, "Learn to sail.", "Warn…");
        await wilma.getByLabel("Reason").fill("Be <b>kind</b> to beginners.");
        await confirm(wilma, "Warn");

        const banner = bruno.getByRole("region", { name: "A warning from the moderators of Club" });
        await banner.getByText("Be <b>kind</b> to beginners.").waitFor();
        await bruno.reload();
        await banner.waitFor();
        await assertAccessible(bruno, "a warning");
        await button(banner, "I understand").press("Enter");
        await banner.waitFor({ state: "detached" });

        await button(article(wilma, "Learn to sail."), "Bruno").click();
        await wilma.getByRole("dialog").getByText("Acknowledged", { exact: true }).waitFor();
        await assertAccessible(wilma, "a card with a warning");
        await wilma.getByRole("button", { name: "Notes and history" }).click();
        await wilma.getByLabel("New note").fill("Has apologised.");
        await button(wilma, "Add note").click();
        await wilma.getByRole("listitem").getByText("Has apologised.").waitFor();
        await assertAccessible(wilma, "notes and history");
        await button(wilma, "Withdraw warning").click();
        await button(wilma.getByRole("dialog", { name: "Withdraw warning" }), "Withdraw warning").click();
        await wilma.getByText("Acknowledged", { exact: true }).waitFor({ state: "detached" });
        const { items } = await as("wilma", "GET", `${api}/members/${idOf("bruno")}/history`);
        assert.deepEqual(
            items.map(({ kind, text }) => [kind, text]),
            [["note", "Has apologised."]],
        );

        await button(wilma, "Find their messages").click();
        await wilma.getByRole("complementary").getByText("Learn to sail.").waitFor();
        await wilma.goto(`${node.url}${settings}/audit`);
        await sees(wilma, "Member warned: Bruno");
    });
}
