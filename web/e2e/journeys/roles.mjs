/** The owner hides a room from everyone but a role; a member loses and regains it without a reload. */

import { button, confirm, inOwnCommunity, section } from "../club.mjs";
import { article, chooseFrom, roomLink, sees } from "../room.mjs";

export default function roles({ node, open }) {
    return inOwnCommunity(node, ["olga", "mats"], async ({ api, as, settings, idOf }) => {
        const { id: bridge } = await as("olga", "POST", `${api}/rooms`, { name: "bridge" });
        const say = (text) => as("olga", "POST", `/v1/rooms/${bridge}/messages`, { text });
        await say("All hands welcome.");
        const olga = await open("olga", { path: `${settings}/roles` });
        const mats = await open("mats", { path: `/rooms/${bridge}` });
        await sees(mats, "All hands welcome.");

        await button(olga, "New role").click();
        await olga.getByLabel("Name", { exact: true }).fill("Crew");
        await olga.getByRole("switch", { name: "Pin messages" }).check();
        await confirm(olga, "Save");

        await section(olga, "Permissions");
        await olga.getByLabel("Room or category").selectOption({ label: "#bridge" });
        const overwrite = async (subject, right, choice) => {
            await chooseFrom(olga, "Add overwrite", subject);
            await olga.getByRole("group", { name: right }).getByText(choice, { exact: true }).click();
            await confirm(olga, "Save");
        };
        await overwrite("@everyone", "View rooms", "Deny");
        await roomLink(mats, /^bridge/).waitFor({ state: "detached" });
        await overwrite("Crew", "View rooms", "Allow");
        await say("Crew only now.");

        await section(olga, "Members");
        await chooseFrom(olga, "Manage Mats", "Roles…");
        await olga.getByLabel("Crew").check();
        await confirm(olga, "Save");
        await roomLink(mats, /^bridge/).click();
        await sees(mats, "Crew only now.");
        const [crew] = (await as("olga", "GET", `${api}/members/${idOf("mats")}`)).roles;
        await say(`Welcome back, <@&${crew}>.`);
        await sees(mats, "Welcome back, @Crew.");

        await section(olga, "Explain");
        await olga.getByLabel("Where").selectOption({ label: "#bridge" });
        await button(olga, "Person: Olga").click();
        await olga.getByRole("dialog").getByText("@mats").click();
        await olga.getByText("The room's overwrite for the role Crew.").waitFor();

        // Without the right to history, a room opens empty and still shows what is said from then on.
        const HISTORY = "4";
        const path = `/v1/rooms/${bridge}/overwrites/${idOf("mats")}`;
        await as("olga", "PUT", path, { deny: HISTORY });
        const later = await open("mats", { path: `/rooms/${bridge}` });
        await later.getByRole("textbox", { name: /^Message / }).waitFor();
        await later
            .getByRole("heading", { name: /bridge/ })
            .nth(1)
            .waitFor();
        await say("Fresh news.");
        await sees(later, "Fresh news.");
        await article(later, "All hands welcome.").waitFor({ state: "detached" });
        await as("olga", "DELETE", path);
        await sees(later, "All hands welcome.");
    });
}
