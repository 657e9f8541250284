/** A member sets a nickname, which shows throughout the community and nowhere else; a moderator removes it. */

import assert from "node:assert/strict";
import { assertAccessible } from "../axe.mjs";
import { button, confirm, inOwnCommunity } from "../club.mjs";
import { article, chooseFrom, composer, pane, sees } from "../room.mjs";

export default function nicknames({ node, open }) {
    return inOwnCommunity(node, ["nadia", "quentin"], async ({ api, room, as, idOf }) => {
        const say = (who, text, where = room) => as(who, "POST", `/v1/rooms/${where}/messages`, { text });
        await say("quentin", `The ropes are dry, <@${idOf("nadia")}>.`);
        await say("nadia", `Thanks, <@${idOf("quentin")}>.`);
        const direct = await as("nadia", "POST", "/v1/dms", { users: [idOf("quentin")] });
        await say("quentin", "Just between us.", direct.id);
        const author = (page, name) => button(article(page, "The ropes are dry"), name);

        const quentin = await open("quentin", { path: `/rooms/${room}` });
        await chooseFrom(quentin, "Club: menu", "Nickname and roles");
        await quentin.getByLabel("Nickname", { exact: true }).fill("Skipper");
        await assertAccessible(quentin, "own nickname");
        await confirm(quentin, "Save");
        await author(quentin, "Skipper").waitFor();

        // Others see a change at once, without the member list.
        await as("nadia", "PATCH", `${api}/members/@me`, { nickname: "Captain" });
        await button(article(quentin, "Thanks,"), "Captain").waitFor();
        await as("nadia", "PATCH", `${api}/members/@me`, { nickname: null });
        await button(article(quentin, "Thanks,"), "Nadia").waitFor();

        const nadia = await open("nadia", { path: "/inbox/mentions" });
        await nadia.getByRole("main").getByText("Skipper", { exact: true }).waitFor();
        await nadia.goto(`${node.url}/rooms/${direct.id}`);
        await button(article(nadia, "Just between us."), "Quentin").waitFor();
        await nadia.goto(`${node.url}/rooms/${room}/members`);
        await sees(nadia, "Thanks, @Skipper.");
        await pane(nadia).getByText("Skipper").waitFor();
        await composer(quentin).pressSequentially("Aye");
        await nadia.getByText(/Skipper.* typing/).waitFor();
        await composer(nadia).pressSequentially("@ski");
        await nadia.getByRole("option", { name: /Skipper/ }).waitFor();
        await composer(nadia).fill("");

        await author(nadia, "Skipper").click();
        const card = nadia.getByRole("dialog", { name: "About Skipper" });
        await card.getByText("Quentin", { exact: true }).waitFor();
        await card.getByText("@quentin").waitFor();
        await button(card, "Change nickname…").click();
        await nadia.getByLabel("Nickname", { exact: true }).fill("");
        await confirm(nadia, "Save");
        await author(nadia, "Quentin").waitFor();
        await pane(nadia).getByText("Quentin").waitFor();
        await author(quentin, "Quentin").waitFor();
        assert.equal((await as("nadia", "GET", `${api}/members/${idOf("quentin")}`)).nickname, undefined);
    });
}
