/** The owner hides a room from everyone but a role; a member loses and regains it without a reload. */

import { button, confirm, inOwnCommunity, section } from "../club.mjs";
import { article, chooseFrom, roomLink, sees } from "../room.mjs";

export default function roles({ node, open }) {
    return inOwnCommunity(node, ["odile", "mats"], async ({ api, as, settings, idOf }) => {
        const { id: bridge } = await as("odile", "POST", `${api}/rooms`, { name: "bridge" });
        const say = (text) => as("odile", "POST", `/v1/rooms/${bridge}/messages`, { text });
        await say("All hands welcome.");
        const odile = await open("odile", { path: `${settings}/roles` });
        const mats = await open("mats", { path: `/rooms/${bridge}` });
        await sees(mats, "All hands welcome.");

        await button(odile, "New role").click();
        await odile.getByLabel("Name", { exact: true }).fill("Crew");
        await odile.getByRole("dialog").getByText("Moderating", { exact: true }).click();
        await odile.getByRole("switch", { name: "Pin messages" }).check();
        await odile.getByLabel("Reason").fill("For the regatta & more");
        await confirm(odile, "Save");

        await section(odile, "Audit log");
        await odile.getByText("For the regatta & more").waitFor();

        await section(odile, "Permissions");
        await odile.getByLabel("Room or category").selectOption({ label: "#bridge" });
        const overwrite = async (subject, permission, choice) => {
            await chooseFrom(odile, "Add overwrite", subject);
            await odile.getByRole("group", { name: permission }).getByText(choice, { exact: true }).click();
            await confirm(odile, "Save");
        };
        await overwrite("@everyone", "View rooms", "Deny");
        await roomLink(mats, /^bridge/).waitFor({ state: "detached" });
        await overwrite("Crew", "View rooms", "Allow");
        await say("Crew only now.");

        await section(odile, "Members");
        await chooseFrom(odile, "Manage Mats", "Roles…");
        await odile.getByLabel("Crew").check();
        await confirm(odile, "Save");
        await roomLink(mats, /^bridge/).click();
        await sees(mats, "Crew only now.");
        const [crew] = (await as("odile", "GET", `${api}/members/${idOf("mats")}`)).roles;
        await say(`Welcome back, <@&${crew}>.`);
        await sees(mats, "Welcome back, @Crew.");

        await section(odile, "Check permissions");
        await odile.getByLabel("Where").selectOption({ label: "#bridge" });
        await button(odile, "Person: Odile").click();
        await odile.getByRole("dialog").getByText("@mats").click();
        await odile.getByText("The room's overwrite for the role Crew.").waitFor();

        // Without the history permission, a room opens empty and still shows new messages.
        const HISTORY = "4";
        const path = `/v1/rooms/${bridge}/overwrites/${idOf("mats")}`;
        await as("odile", "PUT", path, { deny: HISTORY });
        const later = await open("mats", { path: `/rooms/${bridge}` });
        await later.getByRole("textbox", { name: /^Message / }).waitFor();
        await later
            .getByRole("heading", { name: /bridge/ })
            .nth(1)
            .waitFor();
        await say("Fresh news.");
        await sees(later, "Fresh news.");
        await article(later, "All hands welcome.").waitFor({ state: "detached" });
        await as("odile", "DELETE", path);
        await sees(later, "All hands welcome.");
    });
}
