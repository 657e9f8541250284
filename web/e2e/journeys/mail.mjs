/** Every kind of mail goes through a real server, and its link is opened. */

import assert from "node:assert/strict";
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { button, confirm } from "../club.mjs";
import { timedFetch } from "../deadline.mjs";
import { startMailbox } from "../mailbox.mjs";
import { call, command, PASSWORD, startNode } from "../node.mjs";

const GRETA = "greta@lab.example";
const EXPORT = [
    { type: "version", version: 1 },
    { type: "channel", channel: { team: "a", name: "old", type: "O" } },
    { type: "user", user: { username: "olaf", email: "Olaf@lab.example" } },
    { type: "post", post: { team: "a", channel: "old", user: "olaf", message: "Long ago", create_at: 1e12 } },
];

export default async function mail({ visit }) {
    const mailbox = await startMailbox();
    const node = await startNode({ env: { ...mailbox.env, HUBBUB__MAIL__DIGEST_AFTER: "2s" } });
    const post = (path, body, headers) => call(node.url, null, "POST", path, body, headers);
    try {
        const { open, as } = visit(node);
        const check = (env) =>
            command(["config", "check", "--mail-to", "test@lab.example"], { ...mailbox.env, ...env });
        assert.equal((await check({}))[0], 0);
        await mailbox.next("test@lab.example");
        const [, output] = await check({ HUBBUB__MAIL__URL: mailbox.env.HUBBUB__MAIL__URL.replace("ss+w", "x") });
        assert.match(output, /check the user and password/);

        await post("/v1/setup", { token: node.setupToken, name: "olga", password: PASSWORD });
        mailbox.busyFor = 1;
        const greta = await post(
            "/v1/auth/register",
            { name: "greta", password: PASSWORD, email: GRETA },
            { "accept-language": "de-AT" },
        );
        const { id } = await as("olga", "POST", "/v1/communities", { name: "Lab <b>" });
        const [room] = (await as("olga", "GET", `/v1/communities/${id}/rooms`)).items;
        const olga = await open("olga", { path: `/rooms/${room.id}` });
        await olga.getByRole("button", { name: "Lab <b>" }).first().click();
        await olga.getByRole("menuitem", { name: /Invite/ }).click();
        await olga.getByLabel("Or send it by email").fill("new@lab.example");
        await button(olga.getByRole("dialog"), "Send").click();
        const invite = await mailbox.next("new@lab.example");
        assert.ok(invite.html.includes("Lab &lt;b&gt;") && invite.text.includes("Lab <b>"), invite.html);
        await call(node.url, greta.access_token, "POST", `/v1/invites/${invite.link.split("/").pop()}`);

        // An unconfirmed address gets no reset link, and the response does not reveal that.
        await post("/v1/auth/reset-link", { email: GRETA });
        const confirmation = await mailbox.next(GRETA);
        assert.match(confirmation.subject, /^Bestätige/);
        const page = await open(null);
        await page.goto(confirmation.link);
        await button(page, "Confirm address").click();
        await page.getByRole("heading", { name: "Your email address is confirmed" }).waitFor();

        const direct = await as("olga", "POST", "/v1/dms", { users: [greta.user.id] });
        await as("olga", "POST", `/v1/rooms/${room.id}/messages`, { text: `<@${greta.user.id}> look <script>` });
        const digest = await mailbox.next(GRETA);
        assert.ok(digest.text.includes("@greta look <script>") && !digest.html.includes("<script>"), digest.text);
        await as("olga", "POST", `/v1/rooms/${direct.id}/messages`, { text: "Just for you" });
        const second = await mailbox.next(GRETA);
        assert.ok(second.text.includes("Just for you") && !second.text.includes("look"), second.text);
        const oneClick = second.headers.find(({ key }) => key === "list-unsubscribe").value.slice(1, -1);
        assert.equal((await timedFetch(oneClick, { method: "POST", body: "List-Unsubscribe=One-Click" })).status, 204);
        assert.equal((await as("greta", "GET", "/v1/users/@me/mail")).digests, false);
        await page.goto(second.text.match(/http\S+#stop\S+/)[0]);
        await button(page, "Stop digests").click();
        await page.getByRole("heading", { name: "No more digests" }).waitFor();

        await page.goto(`${node.url}/sign-in`);
        await page.getByRole("link", { name: "Forgotten your password?" }).click();
        await page.getByLabel("Email").fill(GRETA.toUpperCase());
        await button(page, "Send a link").click();
        // As if the server had accepted the first and lost it.
        const lost = await mailbox.next(GRETA);
        await button(page, "Send it again").click();
        const reset = await mailbox.next(GRETA);
        await page.goto(reset.link);
        await page.getByLabel("New password").fill("quite another one");
        await page.keyboard.press("Enter");
        await page.getByRole("link", { name: "general" }).first().waitFor();
        for (const { link } of [reset, lost]) {
            await assert.rejects(
                post("/v1/auth/reset", { token: link.split("#reset.")[1], password: PASSWORD }),
                /404/,
            );
        }
        await assert.rejects(call(node.url, greta.access_token, "GET", "/v1/users/@me"), /401/);

        const file = join(node.data, "export.jsonl");
        await writeFile(file, EXPORT.map((line) => JSON.stringify(line)).join("\n"));
        assert.equal((await command(["import", file, "--community", "Lab <b>", "--data-dir", node.data]))[0], 0);
        await olga.goto(`${node.url}/communities/${id}/settings/people`);
        await button(olga, "Email everyone their link").click();
        await confirm(olga, "Send");
        assert.match((await mailbox.next("Olaf@lab.example")).link, /\/claim#/);
        const olaf = await open(null);
        await olaf.getByRole("link", { name: "Has your community moved here?" }).click();
        await olaf.getByLabel("Email").fill("olaf@lab.example");
        await button(olaf, "Send a link").click();
        await olaf.goto((await mailbox.next("Olaf@lab.example")).link);
        await button(olaf, "Claim your messages").click();
        await olaf.getByRole("heading", { name: /olaf/ }).waitFor();
        assert.deepEqual(mailbox.mails, []);
    } finally {
        await node.stop();
        mailbox.stop();
    }
}
