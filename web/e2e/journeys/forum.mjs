/** A forum's posts and their answers, and threads that are followed, locked and listed. */

import assert from "node:assert/strict";
import { assertAccessible } from "../axe.mjs";
import { button, confirm, inOwnCommunity } from "../club.mjs";
import { chooseFiles, picture } from "../files.mjs";
import { until } from "../node.mjs";
import { article, choose, holds, pane, sees, write } from "../room.mjs";
import { holdBack } from "../stage.mjs";

const item = (page, name) => page.getByRole("menuitem", { name, exact: true });
const TITLE = "The tiller squeaks";
const post = (page) => page.getByRole("region", { name: TITLE });
const posts = (page) => page.getByRole("region", { name: "Posts", exact: true });
const card = (page) => posts(page).getByRole("listitem").filter({ hasText: TITLE });
const answer = (page) => page.getByRole("region", { name: "Accepted answer" });

export default function forum({ node, open }) {
    return inOwnCommunity(node, ["frida", "fabian", "fiete"], async ({ api, room, as }) => {
        const { id: help } = await as("frida", "POST", `${api}/rooms`, { name: "help", kind: "forum" });
        const frida = await open("frida", { path: `/rooms/${help}`, viewport: { width: 1360, height: 800 } });
        await button(frida, "More").click();
        await item(frida, "Room settings…").click();
        await frida.getByRole("textbox", { name: "Tags" }).fill("bug, idea");
        await confirm(frida, "Save");

        const fabian = await open("fabian", { path: `/rooms/${help}` });
        const toGeneral = () =>
            fabian
                .getByRole("navigation")
                .getByRole("link", { name: /^general/ })
                .click();
        await button(fabian, "Write the first post").click();
        const form = fabian.getByRole("form", { name: "New post" });
        await form.getByLabel("Title").fill(TITLE);
        await fabian.keyboard.press("Enter");
        await fabian.keyboard.type("Since Tuesday.\n@fri");
        await fabian.getByRole("option", { name: /Frida/ }).click();
        // The post is submitted during the upload, and waits for it.
        const finishUpload = await holdBack(fabian, "**/v1/files/*/complete");
        await chooseFiles(fabian, "Attach files", picture("tiller.png", 120, 80));
        await form.getByLabel("bug").check();
        await button(form, "Post").click();
        finishUpload();
        await post(fabian).getByRole("heading", { name: TITLE }).waitFor();
        await post(fabian).getByRole("button", { name: "Follow", pressed: true }).waitFor();
        const [{ room: thread, message: question }] = (await as("frida", "GET", `/v1/rooms/${help}/threads`)).items;
        assert.match(question.text, /^Since Tuesday.\n<@\w+>/);
        await choose(fabian, "Since Tuesday", "Edit");
        await write(fabian, "Since Monday.", post(fabian).getByRole("article").getByRole("textbox"));
        await button(post(fabian), "(edited)").waitFor();
        await toGeneral();

        // Frida starts a similar post, and his is suggested.
        await card(frida).getByText("New", { exact: true }).waitFor();
        await card(frida).getByRole("img", { name: "tiller.png" }).waitFor();
        await button(frida, "New post").click();
        await frida.getByLabel("Title").fill("Why my tiller squeaks");
        const similar = frida.getByRole("form").getByRole("link", { name: TITLE });
        await similar.waitFor();
        await assertAccessible(frida, "new post");
        await similar.click();
        await write(frida, "Oil it.", post(frida).getByRole("textbox"));
        await card(frida).getByText("Oil it.").waitFor();
        assert.equal(await card(frida).getByRole("link").getAttribute("aria-current"), "page");
        assert.ok((await post(frida).boundingBox()).width > 700);
        await frida.goBack();
        await holds(frida.getByLabel("Title"), "Why my tiller squeaks");
        await frida.goForward();

        // He follows his own post, so her answer reaches his room list wherever he is.
        await fabian
            .getByRole("navigation")
            .getByRole("link", { name: /The tiller squeaks.*unread/i })
            .click();
        await article(fabian, "Oil it.").getByText("Accept as answer").click();
        await answer(frida).getByText("Oil it.").waitFor();
        await button(frida, "Mark as open").click();
        await answer(fabian).waitFor({ state: "detached" });
        await choose(frida, "Oil it.", "Accept as answer");
        await answer(fabian).getByText("Oil it.").waitFor();
        await assertAccessible(frida, "post");
        await button(frida, "Options for this thread").click();
        await item(frida, "Lock").click();
        await post(fabian).getByText("This thread is locked.").waitFor();
        await button(fabian, "All posts").click();
        await card(fabian).filter({ hasText: "Solved" }).filter({ hasText: "Locked" }).waitFor();
        await as("frida", "POST", `/v1/rooms/${thread.id}/messages`, { text: "Closing this." });
        await card(fabian).getByText("1 new").waitFor();
        await posts(fabian).getByLabel("idea").check();
        await button(fabian, "Show all posts").click();
        await card(fabian).waitFor();

        // A search result for a question shows its answer, and opens the post.
        await until(async () => (await as("fabian", "GET", "/v1/search?q=monday")).items.length);
        await fabian.goto(`${node.url}/rooms/${help}/search?q=monday`);
        await pane(fabian)
            .getByRole("link", { name: /Since Monday.*Accepted answer.*Oil it/ })
            .click();
        await answer(fabian).waitFor();

        // A link to the question opens a long post at its title.
        await frida.close();
        for (let count = 1; count <= 55; count++) {
            await as("frida", "POST", `/v1/rooms/${thread.id}/messages`, { text: `Note ${count}` });
        }
        const phone = await open("fiete", { path: `/rooms/${help}/${question.seq}`, phone: true });
        await sees(phone, "Closing this.");
        assert.equal(await phone.getByRole("log").evaluate((list) => list.scrollTop), 0);
        assert.equal(await phone.getByRole("button", { name: /as answer|Mark as/ }).count(), 0);
        await assertAccessible(phone, "post on a phone");
        await button(phone, "All posts").tap();
        await card(phone).waitFor();

        const { seq } = await as("frida", "POST", `/v1/rooms/${room}/messages`, { text: "Who sails on Sunday?" });
        await as("frida", "POST", `/v1/rooms/${room}/messages/${seq}/thread`, {});
        await toGeneral();
        await button(fabian, "All threads").click();
        await pane(fabian).getByRole("link", { name: "Who sails on Sunday?" }).click();
        await pane(fabian).getByLabel("Also send to #general").check();
        await write(fabian, "I do.", pane(fabian).getByRole("textbox"));
        await fabian.getByRole("main").getByRole("link", { name: "Replied in a thread" }).waitFor();
        assert.equal(await pane(fabian).getByLabel("Also send to #general").isChecked(), false);
    });
}
