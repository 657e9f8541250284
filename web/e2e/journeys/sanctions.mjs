/** A moderator who is not the owner deals with a rude member: report, timeout, automod, ban and audit log. */

import { button, confirm, inOwnCommunity, section } from "../club.mjs";
import { article, choose, chooseFrom, composer, roomLink, sees, write } from "../room.mjs";

/** `manage_messages`, `ban`, `timeout`, `view_audit` and `manage_community`. */
const MODERATOR = String([8, 16, 17, 20, 21].reduce((sum, bit) => sum + 2 ** bit, 0));

export default function sanctions({ node, open }) {
    return inOwnCommunity(node, ["oskar", "mona", "rudi", "vera"], async ({ api, room, as, idOf }) => {
        const role = await as("oskar", "POST", `${api}/roles`, { name: "Watch", permissions: MODERATOR });
        await as("oskar", "PUT", `${api}/members/${idOf("mona")}/roles/${role.id}`);
        const path = `/rooms/${room}`;
        const [mona, rudi, vera] = await Promise.all(["mona", "rudi", "vera"].map((name) => open(name, { path })));
        await write(rudi, "You are all barnacles.");
        await sees(vera, "barnacles");

        await choose(vera, "barnacles", "Report…");
        await vera.getByLabel("What is wrong?").fill("An insult.");
        await confirm(vera, "Send report");
        await button(article(vera, "barnacles"), "Rudi").click();
        await button(vera, "Block").click();
        await vera.keyboard.press("Escape");
        await button(article(vera, "Message from a blocked person."), "Show").click();
        await sees(vera, "barnacles");

        await button(mona, "Club: menu, 1 open report").click();
        await mona.getByRole("menuitem", { name: "Reports" }).click();
        await button(article(mona, "An insult."), "Time out…").click();
        await mona.getByLabel("Reason").fill("Cool off.");
        await mona.getByLabel("Delete this message").uncheck();
        await confirm(mona, "Time out");
        await rudi.getByText(/You are timed out until .* Reason: Cool off\./).waitFor();
        await mona.getByText("No open reports.").waitFor();

        // A timeout that runs out sends no push.
        await as("mona", "PUT", `${api}/timeouts/${idOf("rudi")}`, { for_s: 2 });
        await composer(rudi).waitFor();

        await section(mona, "Automod");
        await button(mona, "New rule").click();
        await mona.getByLabel("Name", { exact: true }).fill("No insults");
        await mona.getByLabel("Words and phrases").fill("barnacle*");
        await button(mona, "Test on the last 1,000 messages").click();
        await mona.getByText("Matches 1 of 1 message.").waitFor();
        await confirm(mona, "Save");
        await write(rudi, "Barnacle, I said.");
        await article(rudi, "Barnacle, I said.")
            .getByText(/“No insults”/)
            .waitFor();
        await article(rudi, "Barnacle, I said.").getByRole("button", { name: "Edit" }).click();
        await rudi.locator("article textarea").fill("Limpet, I said.");
        await rudi.keyboard.press("Enter");
        await rudi.locator("article[data-seq]", { hasText: "Limpet, I said." }).waitFor();
        await article(rudi, "Barnacle, I said.").waitFor({ state: "detached" });

        await section(mona, "Members");
        await chooseFrom(mona, "Manage Rudi", "Ban…");
        await mona.getByLabel("Reason").fill("Did not stop.");
        await mona.getByRole("dialog").getByText("1 hour", { exact: true }).click();
        await confirm(mona, "Ban and delete");
        await roomLink(rudi, /^general/).waitFor({ state: "detached" });
        await article(vera, "barnacles").waitFor({ state: "detached" });

        await section(mona, "Audit log");
        await article(mona, "Member banned: Rudi").getByText("Reason: Did not stop.").waitFor();
        await mona.getByLabel("Action").selectOption({ label: "Report upheld" });
        await article(mona, "Member banned").waitFor({ state: "detached" });
        await sees(mona, "Report upheld");
    });
}
