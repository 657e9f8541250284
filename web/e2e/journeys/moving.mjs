/** An operator imports an export in the browser, and its people claim their history. */

import assert from "node:assert/strict";
import { button, confirm, section } from "../club.mjs";
import { timedFetch, withDeadline } from "../deadline.mjs";
import { call, PASSWORD } from "../node.mjs";
import { article, roomLink, sees } from "../room.mjs";

const by = (id, name, nickname) => ({ id, name, nickname });
const [dunlin, otter] = [by("7", "dunlin", "Dunlin of old"), by("8", "otter", "Otter of old")];
const message = (id, author, content) => ({
    id: `${id}`,
    type: "Default",
    timestamp: `2021-03-0${id}T10:00:00Z`,
    author,
    content,
});
const EXPORT = {
    guild: { id: "1", name: "Marsh" },
    channel: { id: "2", type: "GuildTextChat", name: "reeds" },
    messages: [
        message(1, dunlin, "The **first** nest"),
        message(2, otter, "As in https://discord.com/channels/1/2/1"),
        { id: "3", author: dunlin },
    ],
};
const file = (name, text) => ({ name, mimeType: "application/json", buffer: Buffer.from(text) });

/** Truncates the next upload request and drops its response. Counts the upload requests. */
async function loseConnection(page) {
    const pieces = { count: 0 };
    await page.context().route(/\/upload\/content/, async (route) => {
        if (pieces.count++) return route.continue();
        await route.fetch({ postData: JSON.stringify(EXPORT).slice(0, 100) });
        await route.abort("connectionreset");
    });
    return pieces;
}

export default async function moving({ node, open, as }) {
    const ana = await open("ana", { path: "/operator/import" });
    await ana.getByLabel("Export").setInputFiles(file("marsh.json", JSON.stringify(EXPORT).slice(0, 300)));
    await ana.getByRole("alert").filter({ hasText: "marsh.json" }).waitFor();
    const pieces = await loseConnection(ana);
    await ana.getByLabel("Export").setInputFiles(file("marsh.json", JSON.stringify(EXPORT)));
    await ana.getByText("1 × messages that cannot be read").waitFor();
    assert.ok(pieces.count > 1, "the upload was resumed");
    assert.equal(await ana.getByLabel("Community", { exact: true }).inputValue(), "Marsh");
    await button(ana, "Import").click();
    await ana.getByText("2 messages were imported").waitFor();
    await section(ana, "Invite imported people");
    const settings = new URL(ana.url()).pathname;
    const api = `/v1/communities/${settings.split("/")[2]}`;

    await ana.getByLabel("Find a name").fill("dunlin");
    await ana.getByText("Otter of old").waitFor({ state: "detached" });
    await button(ana, "Create link").click();
    const link = new URL(await ana.getByRole("textbox", { name: "Link for Dunlin of old" }).inputValue());
    await confirm(ana, "I have copied it");
    const claimant = await open(null, { path: link.pathname + link.hash });
    await claimant.getByRole("heading", { name: "Welcome back, Dunlin of old" }).waitFor();
    await claimant.getByLabel("Password", { exact: true }).fill(PASSWORD);
    await button(claimant, "Create account").click();
    await roomLink(claimant, "reeds").click();
    await sees(claimant, "The first nest");
    await article(claimant, "As in").getByRole("link", { name: "discord.com" }).click();
    await claimant.waitForURL(/\/rooms\/\w+\/\d+$/);
    const room = new URL(claimant.url()).pathname.split("/")[2];
    const late = await open(null, { path: link.pathname + link.hash });
    await late.getByText("This link no longer works").waitFor();

    await as("ana", "PATCH", api, { public: true });
    await as("ana", "PATCH", `/v1/rooms/${room}`, { published: true });
    const account = { name: "lutra", display: "Lutra", password: PASSWORD };
    await call(node.url, null, "POST", "/v1/auth/register", account);
    await as("lutra", "PUT", `${api}/members/@me`);
    await as("lutra", "PATCH", `${api}/members/@me`, { nickname: "Lutra of the reeds" });
    const lutra = await open("lutra", { path: `/rooms/${room}` });
    await article(lutra, "As in").getByText("imported", { exact: true }).waitFor();
    await button(article(lutra, "As in"), "Otter of old").click();
    await button(lutra, "This is me").click();
    await confirm(lutra, "Ask the owner");
    await ana.reload();
    await button(ana, "Accept").click();
    await ana.getByRole("dialog").getByText("Imported person").waitFor();
    await confirm(ana, "Accept");
    await lutra.goto(`${node.url}/rooms/${room}`);
    await article(lutra, "As in").getByText("Lutra of the reeds").waitFor();
    const published = async () => (await timedFetch(`${node.url}/c/${settings.split("/")[2]}/${room}`)).text();
    assert.match(await published(), /Lutra/);

    await ana.getByLabel("Find a name").fill("otter");
    await ana.getByText("Dunlin of old").waitFor({ state: "detached" });
    await button(ana, "Undo claim").click();
    await confirm(ana, "Undo claim");
    await lutra.reload();
    await article(lutra, "As in").getByText("Otter of old").waitFor();
    assert.doesNotMatch(await published(), /Lutra/);

    // The owner needs nobody's consent. Having no nickname, she gets the imported one.
    await ana.goto(`${node.url}/rooms/${room}`);
    await button(article(ana, "As in"), "Otter of old").click();
    await button(ana, "This is me").click();
    await confirm(ana, "This is me");
    await article(ana, "As in").getByTitle("@ana").getByText("Otter of old").waitFor();

    await lutra.goto(`${node.url}/settings/data`);
    const [download] = await Promise.all([lutra.waitForEvent("download"), button(lutra, "Download").click()]);
    assert.equal(await withDeadline("the download ends", download.failure()), null);
    assert.match(download.suggestedFilename(), /\.zip$/);
    await button(lutra, "Delete account").click();
    await lutra.getByRole("dialog").getByLabel("Password", { exact: true }).fill(PASSWORD);
    await lutra.getByRole("dialog").getByRole("textbox", { name: /lutra/ }).fill("lutra");
    await confirm(lutra, "Delete account");
    await button(lutra, "Sign in").waitFor();
    await assert.rejects(call(node.url, null, "POST", "/v1/auth/login", account));
    await as("ana", "DELETE", api);
}
