/** Every preset can be saved as it is, and does what its card says. */

import assert from "node:assert/strict";
import { assertAccessible } from "../axe.mjs";
import { button, confirm, inOwnCommunity } from "../club.mjs";
import { until } from "../node.mjs";

export default function automodPresets({ node, open }) {
    return inOwnCommunity(node, ["alba", "pest"], async ({ api, room, as, settings }) => {
        const market = await as("alba", "POST", `${api}/rooms`, { name: "market" });
        const say = (text, where = room) => as("pest", "POST", `/v1/rooms/${where}/messages`, { text });
        const alba = await open("alba", { path: `${settings}/automod` });
        const add = async (name, adjust) => {
            await alba.getByRole("button", { name }).click();
            await adjust?.();
            await confirm(alba, "Save");
        };

        await add("Block scams", async () => {
            const rooms = alba.getByRole("combobox", { name: "Exempt rooms" });
            // Escape closes the list, and leaves the dialog open.
            await rooms.press("ArrowDown");
            await rooms.press("Escape");
            await rooms.fill("mark");
            await rooms.press("Enter");
            await button(alba, "Remove #market").waitFor();
            await assertAccessible(alba, "a rule");
        });
        await assertAccessible(alba, "rules and presets");
        await assert.rejects(say("FREE CRYPTO for all"), /Block scams/);
        await say("FREE CRYPTO for all", market.id);

        await add("Block spam");
        for (let count = 0; count < 3; count++) await say("Hello?");
        await assert.rejects(say("Hello?"), /Block spam/);

        await add("Block invite links");
        await assert.rejects(say("Come to discord.gg/boats"), /Block invite links/);
        await say("My page is about.me/pest");

        await add("Report short links");
        await say("See bit.ly/boats");
        await until(async () => (await as("alba", "GET", `${api}/reports`)).items.length === 1);

        await add("Trusted links only");
        await assert.rejects(say("https://example.org/boats"), /Trusted links only/);
        await say(`${node.url}/rooms/${room}`);

        await add("Stop mention raids");
        await alba.getByText("Over 20 mentions · Block, report and time out").waitFor();

        await alba.getByRole("switch", { name: "Block scams" }).click();
        await until(() => say("Is there free crypto now?").catch(() => false));
    });
}
