/** On a new installation, the owner signs up with the setup link and creates a community. */

import { startNode } from "../node.mjs";
import { roomLink, sees, write } from "../room.mjs";

export default async function firstSteps({ visit }) {
    const node = await startNode();
    try {
        const { open } = visit(node);
        const path = `/setup#${node.setupToken}`;
        const page = await open(null, { path });
        await page.getByLabel("Username").fill("mira");
        await page.getByLabel("Password", { exact: true }).fill("the first long one");
        await page.getByRole("button", { name: "Continue" }).click();
        await page.getByLabel("Community name").fill("Lighthouse");
        await page.getByRole("button", { name: "Create community" }).click();

        await page.getByRole("heading", { name: "Welcome to Lighthouse" }).waitFor();
        await page.getByRole("button", { name: "Get a link" }).click();
        await page
            .getByRole("dialog")
            .getByText(/^The link expires/)
            .waitFor();
        await page.keyboard.press("Escape");
        await write(page, "Is this thing on?");
        await sees(page, "Is this thing on?");
        await page.reload();
        await sees(page, "Is this thing on?");
        await roomLink(page, /^general$/).waitFor();

        const late = await open(null, { path });
        await late.getByLabel("Username").fill("moss");
        await late.getByLabel("Password", { exact: true }).fill("the second long one");
        await late.getByRole("button", { name: "Continue" }).click();
        await late.getByText("This link was used already").waitFor();
    } finally {
        await node.stop();
    }
}
