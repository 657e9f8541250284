/** Messages are selected by mouse, keys and finger, then moved or deleted. Links and quotes follow them. */

import assert from "node:assert/strict";
import { assertAccessible } from "../axe.mjs";
import { button, confirm, inOwnCommunity } from "../club.mjs";
import { act, article, choose, pane, roomLink, sees } from "../room.mjs";

const dialog = (page) => page.locator("dialog[open]");
const bar = (page) => page.getByRole("region", { name: "Selected messages" });
const box = (page, text) => article(page, text).first().getByRole("checkbox");

async function longPress(row) {
    await row.dispatchEvent("pointerdown", { pointerType: "touch" });
    await row.dispatchEvent("contextmenu");
    await row.dispatchEvent("pointerup", { pointerType: "touch" });
}

export default function movingMessages({ node, open }) {
    return inOwnCommunity(node, ["mona", "milo"], async ({ api, room, as, idOf }) => {
        const create = async (body) => (await as("mona", "POST", `${api}/rooms`, body)).id;
        const say = (who, text, where = room, more = {}) =>
            as(who, "POST", `/v1/rooms/${where}/messages`, { text, ...more });
        const texts = async (where) =>
            (await as("mona", "GET", `/v1/rooms/${where}/messages`)).messages.map(({ text }) => text).filter(Boolean);
        const ropes = await create({ name: "ropes" });
        const staff = await create({ name: "staff", private: true });
        const help = await create({ name: "help", kind: "forum" });
        await as("mona", "PATCH", `/v1/rooms/${help}`, { tags: ["knots"], require_tag: true });
        await say("milo", "Which rope?");
        const second = await say("mona", `The blue one, <@${idOf("milo")}>`);
        await say("milo", "How long?");
        await say("milo", "Thanks", room, { reply_to: second.seq });

        const milo = await open("milo", { path: `/rooms/${room}` });
        await act(milo, "How long?", "More");
        await milo.getByRole("menuitem", { name: "Copy link" }).waitFor();
        assert.equal(await milo.getByRole("menuitem", { name: /^(Select|Move)/ }).count(), 0);
        await milo.keyboard.press("Escape");

        // With the mouse, to another room.
        const mona = await open("mona", { path: `/rooms/${room}` });
        await choose(mona, "Which rope?", "Select");
        await box(mona, "How long?").click({ modifiers: ["Shift"] });
        await bar(mona).getByText("3 selected").waitFor();
        await assertAccessible(mona, "selection");
        await button(bar(mona), "Move…").click();
        await dialog(mona).getByLabel("To room").selectOption(ropes);
        await assertAccessible(mona, "move");
        await confirm(mona, "Move");
        await milo.getByText("3 messages were moved to #ropes").waitFor();
        await roomLink(milo, /^ropes$/).waitFor();
        await milo.getByRole("button", { name: /Reply to.*The blue one/ }).click();
        const copy = article(milo, "The blue one").filter({ hasText: "moved from #general" });
        assert.equal(await copy.locator("time").getAttribute("datetime"), second.ts);

        // With the keyboard, into a new thread.
        await button(mona, "#ropes").click();
        await sees(mona, "How long?");
        await mona.getByRole("log").press("Home");
        await article(mona, "Which rope?").and(mona.locator(":focus")).waitFor();
        await mona.keyboard.press("Shift+ArrowDown");
        await bar(mona).getByText("2 selected").waitFor();
        await mona.keyboard.press("m");
        await dialog(mona).getByRole("textbox").fill("Mooring");
        await mona.keyboard.press("Enter");
        await mona.getByText("1 message was moved to Mooring").waitFor();
        await choose(mona, "How long?", "Move…");
        await dialog(mona).getByRole("radio", { name: "Mooring" }).check();
        await confirm(mona, "Move");
        await mona.getByText("2 messages were moved to Mooring").waitFor();

        // The first link still works after two moves, and one into a private room says so.
        await milo.goto(`${node.url}/rooms/${room}/${second.seq}`);
        await sees(pane(milo), "The blue one");
        const secret = await say("milo", "Which knot?");
        await as("mona", "POST", `/v1/rooms/${room}/moves`, { seqs: [secret.seq], to: staff });
        await milo.goto(`${node.url}/rooms/${room}/${secret.seq}`);
        await milo.getByText("moved to a place that you cannot read").waitFor();
        await milo.close();

        // Out of a private room, as a new post: nothing moves before the warning is answered.
        await say("mona", "A bowline.", staff);
        await roomLink(mona, /^staff/).click();
        await choose(mona, "Which knot?", "Move…");
        await dialog(mona).getByLabel("To room").selectOption(help);
        await dialog(mona).getByRole("textbox", { name: "Post" }).fill("A knot for mooring");
        await dialog(mona).getByLabel("knots").check();
        await dialog(mona).getByLabel("Also move the message after it").check();
        await button(dialog(mona), "Move").click();
        await dialog(mona).getByText("More people can read #help").waitFor();
        assert.deepEqual(await texts(staff), ["Which knot?", "A bowline."]);
        await confirm(mona, "Move anyway");
        const [post] = (await as("milo", "GET", `/v1/rooms/${help}/threads`)).items;
        assert.deepEqual(
            [post.room.name, post.room.tags, post.message.by, await texts(post.room.id)],
            ["A knot for mooring", ["knots"], idOf("milo"), ["A bowline."]],
        );

        // A post moves without its question. Links to it still lead on once its forum is deleted.
        await as("milo", "DELETE", `/v1/rooms/${help}/messages/${post.message.seq}`);
        await mona.goto(`${node.url}/rooms/${help}/thread/${post.room.id}`);
        await sees(mona, "A bowline.");
        await button(mona, "Options for this thread").click();
        await mona.getByRole("menuitem", { name: "Move…" }).click();
        await dialog(mona).getByLabel("To room").selectOption(ropes);
        // The server's clock cannot be set, so its refusal of an old message is played.
        const error = { code: "would_expire", message: "too old", retryable: false, field: "seqs" };
        const refusal = { status: 409, json: { error }, headers: { "x-content-type-options": "nosniff" } };
        await mona.route("**/moves", (route) => route.fulfill(refusal), { times: 1 });
        await button(dialog(mona), "Move").click();
        await dialog(mona).getByText("will be deleted for good").waitFor();
        await confirm(mona, "Move anyway");
        await sees(pane(mona), "A bowline.");
        await as("mona", "DELETE", `/v1/rooms/${help}`);
        await mona.goto(`${node.url}/rooms/${help}/thread/${post.room.id}`);
        await sees(pane(mona), "A bowline.");
        await mona.close();

        // With a finger, to delete them.
        for (const text of ["Cheap sails", "Sorry", "Cheap masts"]) await say("milo", text);
        const phone = await open("mona", { path: `/rooms/${room}`, phone: true });
        await longPress(article(phone, "Cheap sails"));
        await phone.getByRole("menuitem", { name: "Ban…" }).waitFor();
        assert.ok(await phone.getByRole("menu").evaluate((menu) => menu.scrollHeight <= menu.clientHeight));
        await phone.getByRole("menuitem", { name: "Select" }).tap();
        await box(phone, "Cheap masts").tap();
        await button(bar(phone), "Delete…").tap();
        await phone.getByRole("heading", { name: "Delete 2 messages?" }).waitFor();
        await confirm(phone, "Delete");
        await bar(phone).waitFor({ state: "detached" });
        assert.deepEqual(await texts(room), ["Thanks", "Sorry"]);
    });
}
