/** A thread becomes a forum's post, and is then merged into another. Its readers and old links follow it. */

import assert from "node:assert/strict";
import { assertAccessible } from "../axe.mjs";
import { confirm, inOwnCommunity } from "../club.mjs";
import { article, chooseFrom, pane, sees } from "../room.mjs";

const dialog = (page) => page.locator("dialog[open]");
const showsPost = (page, name) => page.getByRole("heading", { name, level: 1 }).waitFor();

export default function movingThreads({ node, open }) {
    return inOwnCommunity(node, ["thea", "tom"], async ({ api, room, as }) => {
        const say = (who, text, where = room) => as(who, "POST", `/v1/rooms/${where}/messages`, { text });
        const help = (await as("thea", "POST", `${api}/rooms`, { name: "help", kind: "forum" })).id;
        await as("thea", "PATCH", `/v1/rooms/${help}`, { tags: ["knots"] });
        await as("thea", "POST", `/v1/rooms/${help}/posts`, { title: "All about knots", text: "Ask here." });
        const posts = async () =>
            (await as("tom", "GET", `/v1/rooms/${help}/threads`)).items.map(({ room }) => [
                room.name,
                ...(room.tags ?? []),
            ]);
        const { seq } = await say("tom", "Which knot holds a dinghy?");
        const thread = (await as("tom", "POST", `/v1/rooms/${room}/messages/${seq}/thread`, { title: "Mooring" })).room;
        await say("thea", "A bowline.", thread);
        await say("tom", "That holds.", thread);

        const path = `/rooms/${room}/thread/${thread}`;
        const [tom, thea] = [await open("tom", { path }), await open("thea", { path, phone: true })];
        for (const page of [tom, thea]) await sees(pane(page), "That holds.");
        await chooseFrom(thea, "Options for this thread", "Move…");
        await dialog(thea).getByLabel("To room").selectOption(help);
        await dialog(thea).getByLabel("knots", { exact: true }).check();
        await dialog(thea).getByText("2 replies move too.").waitFor();
        await assertAccessible(thea, "moving a thread");
        await confirm(thea, "Move");
        await thea.getByText("3 messages moved").waitFor();
        for (const page of [tom, thea]) {
            await showsPost(page, "Mooring");
            await sees(page, "That holds.");
        }
        await article(thea, "That holds.").getByText("moved from #general").waitFor();
        assert.deepEqual(await posts(), [["Mooring", "knots"], ["All about knots"]]);

        await chooseFrom(thea, "Options for this thread", "Move…");
        await dialog(thea).getByRole("radio", { name: "All about knots" }).check();
        assert.equal(await dialog(thea).getByRole("radio").count(), 1);
        await confirm(thea, "Move");
        await showsPost(tom, "All about knots");
        assert.deepEqual(await posts(), [["All about knots"]]);
        for (const link of [path, `${path}/2`]) {
            await tom.goto(node.url + link);
            await showsPost(tom, "All about knots");
            await sees(tom, "That holds.");
        }
    });
}
