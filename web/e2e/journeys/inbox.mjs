/** The welcome page, keywords and role mentions in the inbox, favourites, and the member list. */

import { button, confirm, inOwnCommunity, section } from "../club.mjs";
import { until } from "../node.mjs";
import { article, pane, sees, write } from "../room.mjs";

export default function inbox({ node, open }) {
    return inOwnCommunity(node, ["irene", "ingo"], async ({ api, room, as, idOf, settings }) => {
        const { id: galley } = await as("irene", "POST", `${api}/rooms`, { name: "galley" });
        const irene = await open("irene", { path: `${settings}/welcome` });
        await irene.getByLabel("Greeting").fill("Glad you are **here**.");
        await irene.getByLabel("Rules", { exact: true }).fill("Be kind.\nNo spam.");
        await button(irene, "Save").click();
        await irene.getByText("Saved").waitFor();
        await section(irene, "Emoji");
        await irene.getByLabel("Name").fill(":our_boat:");
        await button(irene, "Add emoji").click();
        await button(irene, "Delete :our_boat:").waitFor();

        await as("ingo", "DELETE", `${api}/members/@me`);
        await as("ingo", "PUT", `${api}/members/@me`);
        const crew = await as("irene", "POST", `${api}/roles`, { name: "Deck crew", listed_separately: true });
        await as("irene", "PUT", `${api}/members/${idOf("ingo")}/roles/${crew.id}`);
        const ingo = await open("ingo", { path: `/rooms/${room}` });
        await ingo.getByText("No spam.").waitFor();
        await confirm(ingo, "Not now");
        await button(ingo, "Read the rules").click();
        await confirm(ingo, "Accept the rules");
        await write(ingo, "Hello all");
        await sees(ingo, "Hello all");
        await ingo.getByRole("button", { name: /^Members/ }).click();
        await pane(ingo).getByRole("heading", { name: "Deck crew · 1" }).waitFor();
        await pane(ingo).getByRole("heading", { name: "Online · 1" }).waitFor();

        await ingo.goto(`${node.url}/settings/notifications`);
        await ingo.getByLabel("Keywords", { exact: true }).fill("tide, anchor");
        await button(ingo, "Save").click();
        await ingo.getByText("Saved").waitFor();
        await ingo.goto(`${node.url}/rooms/${room}`);
        await irene.goto(`${node.url}/rooms/${galley}`);
        await irene.getByRole("textbox").pressSequentially("@deck");
        await irene.getByRole("option", { name: /Deck crew/ }).click();
        await write(irene, "@Deck crew supper is ready");
        await write(irene, "Mind the Tide");
        const link = (name) => ingo.getByRole("navigation").getByRole("link", { name });
        await link(/galley.*2 mentions/).waitFor();
        await link("Inbox, 1 unread, 2 mentions").click();
        await sees(ingo, "Mind the Tide");
        await ingo.getByText("Mentions", { exact: true }).click();
        await ingo
            .getByRole("main")
            .getByRole("listitem")
            .filter({ hasText: "@Deck crew supper is ready" })
            .getByRole("link")
            .click();
        await article(ingo, "@Deck crew supper is ready").waitFor();
        await until(async () =>
            (await as("ingo", "GET", "/v1/users/@me/mentions")).items.every(({ unread }) => !unread),
        );

        const fromMenu = async (name, action) => {
            await link(name).first().click({ button: "right" });
            await ingo.getByRole("menuitem", { name: action }).click();
        };
        await fromMenu("general", "Add to favourites");
        await fromMenu("general", "Mark as unread");
        await until(async () => (await as("ingo", "GET", "/v1/users/@me/room-preferences")).items[0]?.unread_from);
        const elsewhere = await open("ingo", { path: `/rooms/${galley}` });
        await elsewhere
            .getByRole("list", { name: "Favourites" })
            .getByRole("link", { name: /general.*unread/i })
            .click();
        await link(/general.*unread/i)
            .first()
            .waitFor({ state: "detached" });
    });
}
