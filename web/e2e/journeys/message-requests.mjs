/** A stranger's first message is listed apart and stays silent until it is accepted, declined or reported. */

import assert from "node:assert/strict";
import { assertAccessible } from "../axe.mjs";
import { button, confirm, inOwnCommunity } from "../club.mjs";
import { roomLink, sees, write } from "../room.mjs";

const STRANGERS = ["rosa", "rudi", "rex", "ravi"];

export default function messageRequests({ node, open }) {
    return inOwnCommunity(node, ["regina", "rike", ...STRANGERS], async ({ api, room, as, idOf }) => {
        const { id: galley } = await as("regina", "POST", `${api}/rooms`, { name: "galley" });
        const page = await open("rike", { path: `/rooms/${room}` });
        await roomLink(page, /^Inbox$/).waitFor();
        const say = async (name, text) => {
            const { id } = await as(name, "POST", "/v1/dms", { users: [idOf("rike")] });
            await as(name, "POST", `/v1/rooms/${id}/messages`, { text });
        };
        const listed = (list, name) => page.getByRole("list", { name: list }).getByRole("link", { name });
        const bar = page.getByRole("region", { name: "Message request" });
        const openRequest = async (name) => {
            await listed("Message requests", name).click();
            await sees(page, `Hello from ${name}`);
        };

        for (const name of STRANGERS) await say(name, `Hello from ${name}`);
        for (const name of STRANGERS) await listed("Message requests", name).waitFor();
        // This comes after the requests, so any notification of theirs would be on screen with it.
        await as("regina", "POST", `/v1/rooms/${galley}/messages`, { text: `Tea, <@${idOf("rike")}>?` });
        await page.getByText("Regina mentioned you").waitFor();
        assert.equal(await page.getByText("sent you a message").count(), 0);
        await roomLink(page, "Inbox, 1 unread").waitFor();
        await page.waitForFunction(() => document.title.startsWith("(1)"));

        await roomLink(page, /^Inbox/).click();
        await page.getByRole("link", { name: "4 new message requests" }).waitFor();

        await openRequest("rosa");
        await bar.getByText("Rosa (@rosa) wants to message you").waitFor();
        await assertAccessible(page, "a message request");
        await button(bar, "Accept").click();
        await listed("Direct messages", "Rosa").waitFor();
        await bar.waitFor({ state: "detached" });

        await openRequest("ravi");
        await write(page, "Hello back");
        await listed("Direct messages", "Ravi").waitFor();

        await openRequest("rudi");
        await button(bar, "Decline").click();
        await roomLink(page, "Rudi").waitFor({ state: "detached" });
        await say("rudi", "Still there?");
        await say("rosa", "Thank you!");
        await page.getByText("Rosa sent you a message").waitFor();
        assert.equal(await page.getByText("Rudi").count(), 0);

        await openRequest("rex");
        await button(bar, "Report…").click();
        await page.getByRole("dialog").getByRole("textbox").fill("Sells coins");
        await page.getByRole("dialog").getByText("Block Rex").click();
        await confirm(page, "Send report");
        assert.equal((await as("regina", "GET", `${api}/reports`)).items[0].reason, "Sells coins");
        await button(bar, "Block").click();
        await page.getByRole("list", { name: "Message requests" }).waitFor({ state: "detached" });
        assert.deepEqual(
            (await as("rike", "GET", "/v1/users/@me/blocks")).items.map(({ name }) => name),
            ["rex"],
        );
    });
}
