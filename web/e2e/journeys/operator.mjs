/** The operator's pages: health, backups, accounts and background jobs. */

import { call, freePort, PASSWORD, startNode } from "../node.mjs";

export default async function operator(journey) {
    for (const step of [healthAndAccounts, failingJob]) await step(journey);
}

/** On a node of its own, whose mail server is down. */
async function failingJob({ visit }) {
    const port = await freePort();
    const env = {
        HUBBUB__LISTEN__URL: `http://127.0.0.1:${port}`,
        HUBBUB__MAIL__URL: `smtp://127.0.0.1:${await freePort()}`,
        HUBBUB__MAIL__FROM: "chat@lab.example",
    };
    const node = await startNode({ port, env });
    const post = (path, body) => call(node.url, null, "POST", path, { password: PASSWORD, ...body });
    try {
        await post("/v1/setup", { token: node.setupToken, name: "olga" });
        await post("/v1/auth/register", { name: "greta", email: "greta@lab.example" });
        const olga = await visit(node).open("olga", { path: "/operator/jobs" });
        const retried = olga.waitForResponse((response) => response.url().endsWith("/retry") && response.ok());
        await Promise.all([retried, olga.getByRole("button", { name: "Retry now" }).click()]);
        await olga.getByRole("button", { name: "Delete job" }).click();
        await olga.getByRole("dialog").getByRole("button", { name: "Delete job" }).click();
        await olga.getByRole("button", { name: "Retry now" }).waitFor({ state: "detached" });
        await olga.close();
    } finally {
        await node.stop();
    }
}

async function healthAndAccounts({ open }) {
    const ana = await open("ana", { path: "/operator/overview" });
    await ana.getByRole("heading", { name: "Health" }).waitFor();
    await ana.getByText("Connections", { exact: true }).waitFor();
    await ana.getByRole("link", { name: "Nodes" }).click();
    await ana.getByText("This server runs on a single node.").waitFor();
    await ana.getByRole("link", { name: "Backups" }).click();
    await ana.getByText("No backups yet").waitFor();
    await ana.getByRole("button", { name: "Back up now" }).click();
    await ana.getByText(/^Last backup /).waitFor();

    await ana.getByRole("link", { name: "Accounts" }).click();
    await ana.getByRole("button", { name: "New account" }).click();
    const dialog = ana.getByRole("dialog");
    await dialog.getByLabel("Username").fill("heron");
    await dialog.getByRole("button", { name: "Create account" }).click();
    const link = new URL(await dialog.getByLabel("Reset password").inputValue());
    await dialog.getByRole("button", { name: "Done" }).click();

    const heron = await open(null, { path: link.pathname + link.hash });
    await heron.getByLabel("New password").fill("one that herons like");
    await heron.getByRole("button", { name: "Save and sign in" }).click();
    await heron.getByRole("heading", { name: "Hello, heron" }).waitFor();

    await ana.getByLabel("Find an account").fill("heron");
    await ana.getByRole("button", { name: "Actions for heron" }).click();
    await ana.getByRole("menuitem", { name: "Disable" }).click();
    await dialog.getByRole("button", { name: "Disable" }).click();
    await ana.getByText("Disabled", { exact: true }).waitFor();
    await heron.getByRole("heading", { name: "Sign in" }).waitFor();
}
