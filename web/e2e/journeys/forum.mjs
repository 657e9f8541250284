/** A forum's posts, and threads that are followed, locked and listed. */

import assert from "node:assert/strict";
import { button, confirm, inOwnCommunity } from "../club.mjs";
import { pane, write } from "../room.mjs";

const item = (page, name) => page.getByRole("menuitem", { name, exact: true });

export default function forum({ node, open }) {
    return inOwnCommunity(node, ["frida", "fabian"], async ({ api, room, as }) => {
        const { id: help } = await as("frida", "POST", `${api}/rooms`, { name: "help", kind: "forum" });
        const frida = await open("frida", { path: `/rooms/${help}` });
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
        await button(fabian, "New post").click();
        const dialog = fabian.locator("dialog[open]");
        await dialog.getByLabel("Title").fill("The tiller squeaks");
        await dialog.getByLabel("Message").fill("Since Tuesday, and only to port.");
        await dialog.getByLabel("bug").check();
        await confirm(fabian, "Post");
        await pane(fabian).getByText("Since Tuesday").waitFor();
        await pane(fabian).getByRole("button", { name: "Follow", pressed: true }).waitFor();

        // He follows his own post, so her answer reaches his room list wherever he is.
        await toGeneral();
        await frida.getByRole("link", { name: "The tiller squeaks" }).click();
        await write(frida, "Oil it.", pane(frida).getByRole("textbox"));
        await fabian
            .getByRole("navigation")
            .getByRole("link", { name: /The tiller squeaks.*unread/i })
            .click();
        await pane(fabian).getByText("Oil it.", { exact: true }).waitFor();
        await button(fabian, "Options for this thread").click();
        await item(fabian, "Mark as solved").click();
        await button(frida, "Options for this thread").click();
        await item(frida, "Lock").click();
        await pane(fabian).getByText("This thread is locked.").waitFor();
        await fabian.getByRole("listitem").filter({ hasText: "Solved" }).filter({ hasText: "Locked" }).waitFor();
        await fabian.getByRole("main").getByLabel("idea").check();
        await fabian.getByText("No posts here").waitFor();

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
