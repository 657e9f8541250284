/** A community that is open to everybody can be found, and joined by any of its addresses. A private one cannot. */

import assert from "node:assert/strict";
import { call, PASSWORD } from "../node.mjs";
import { chooseFrom, composer, pane, sees } from "../room.mjs";

export default async function openCommunities({ node, open, as }) {
    const owner = await call(node.url, null, "POST", "/v1/auth/register", { name: "olga", password: PASSWORD });
    const asOwner = (...request) => call(node.url, owner.access_token, ...request);
    const make = async (body) => {
        const { id } = await asOwner("POST", "/v1/communities", body);
        return { id, room: (await asOwner("GET", `/v1/communities/${id}/rooms`)).items[0].id };
    };
    const choir = await make({ name: "Harbour Choir", description: "Shanties on Tuesdays" });
    const secret = await make({ name: "Harbour Smugglers" });
    const messages = `/v1/rooms/${choir.room}/messages`;
    const said = await asOwner("POST", messages, { text: "Altos to the left" });
    const thread = await asOwner("POST", `${messages}/${said.seq}/thread`, { title: "Seating" });
    await asOwner("POST", `/v1/rooms/${thread.room}/messages`, { text: "Whose left?" });
    const leave = (name) => as(name, "DELETE", `/v1/communities/${choir.id}/members/@me`);
    const join = (page) => page.getByRole("button", { name: "Join Harbour Choir" }).click();

    // The setting shows the address to share.
    const olga = await open("olga", { path: `/communities/${choir.id}/settings/overview` });
    await olga.getByRole("switch", { name: "Open to everybody" }).click();
    await olga.getByRole("button", { name: /^Save/ }).click();
    const address = await olga.getByRole("textbox", { name: "Community URL" }).inputValue();
    assert.equal(address, `${node.url}/communities/${choir.id}`);

    // A visitor follows a link to a message, registers, joins, and arrives at that message.
    const nils = await open(null, { path: `/rooms/${choir.room}/${said.seq}` });
    await nils.getByText("Harbour Choir is open to everybody").waitFor();
    await nils.getByRole("link", { name: "Create an account" }).click();
    await nils.getByLabel("What should people call you?").fill("Nils Berg");
    await nils.getByLabel("Username").fill("nils");
    await nils.getByLabel("Password", { exact: true }).fill(PASSWORD);
    await nils.getByRole("button", { name: "Create account" }).click();
    await nils.getByText("Shanties on Tuesdays").waitFor();
    await join(nils);
    await sees(nils, "Altos to the left");
    assert.equal((await as("nils", "GET", "/v1/users/@me")).display, "Nils Berg");
    await asOwner("POST", messages, { text: "Welcome, Nils" });
    await sees(nils, "Welcome, Nils");

    // Without a community, the first page offers the open ones.
    await leave("nils");
    await nils.goto(node.url);
    await join(nils);
    await composer(nils).waitFor();

    // The link to a thread leads into the thread.
    await leave("nils");
    await nils.goto(`${node.url}/rooms/${choir.room}/thread/${thread.room}`);
    await join(nils);
    await pane(nils).getByText("Whose left?").waitFor();

    // A member of another community searches the directory.
    await nils.goto(`${node.url}/communities/${secret.id}`);
    await nils.getByText("This community is unavailable").waitFor();
    await nils.goto(`${node.url}/rooms/${secret.room}`);
    await nils.getByText("This room does not exist").waitFor();
    const maren = await open("maren");
    await composer(maren).waitFor();
    await chooseFrom(maren, "Add a community", "Browse open communities…");
    await maren.keyboard.type("harbour");
    const directory = maren.getByRole("dialog", { name: "Open communities" });
    await directory.getByRole("button", { name: "Join Harbour Choir" }).waitFor();
    await directory.getByRole("button", { name: "Open Rivermouth" }).waitFor({ state: "detached" });
    assert.equal(await directory.getByRole("listitem").count(), 1);
    await join(maren);
    await sees(maren, "Altos to the left");

    // Ctrl-K finds it by name, and its address works on a phone, where the lists would take the whole screen.
    await leave("maren");
    await maren.getByText("This room does not exist").waitFor();
    await maren.getByRole("link", { name: "Go to your rooms" }).click();
    await maren.keyboard.press("Control+k");
    await maren.keyboard.type("harbour cho\n");
    await maren.waitForURL(address);
    await maren.setViewportSize({ width: 390, height: 844 });
    await join(maren);
    await maren.getByRole("button", { name: "Harbour Choir: menu" }).waitFor();
    await asOwner("DELETE", `/v1/communities/${choir.id}`);
}
