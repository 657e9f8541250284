/** Flows begin on one node and finish on another: provider sign-in, second factor, mailed links and claims. */

import assert from "node:assert/strict";
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { button } from "../club.mjs";
import { FAILOVER_MS, startCluster } from "../cluster.mjs";
import { startMailbox } from "../mailbox.mjs";
import { call, command, freePort, PASSWORD, until } from "../node.mjs";
import { SECRET, startProvider } from "../provider.mjs";
import { codeOf } from "../totp.mjs";

const GRETA = "greta@lab.example";
const EXPORT = [
    { type: "version", version: 1 },
    { type: "channel", channel: { team: "a", name: "old", type: "O" } },
    { type: "user", user: { username: "olaf", email: "olaf@lab.example" } },
    { type: "post", post: { team: "a", channel: "old", user: "olaf", message: "Long ago", create_at: 1e12 } },
];

const post = (node, path, body) => call(node.url, null, "POST", path, body);
const as = (node, { access_token }, ...request) => call(node.url, access_token, ...request);
const ticketOf = ({ link }) => link.replace(/^[^#]*#\w+\./, "");

async function mailedLinks([one, two, three], mailbox, olga) {
    const greta = await post(one, "/v1/auth/register", { name: "greta", password: PASSWORD, email: GRETA });
    await post(two, "/v1/mail/confirm", { token: ticketOf(await mailbox.next(GRETA)) });

    const club = await as(three, olga, "POST", "/v1/communities", { name: "Club", public: true });
    await as(one, greta, "PUT", `/v1/communities/${club.id}/members/@me`);
    const direct = await as(three, olga, "POST", "/v1/dms", { users: [greta.user.id] });
    await as(three, olga, "POST", `/v1/rooms/${direct.id}/messages`, { text: "Just for you" });
    assert.ok((await mailbox.next(GRETA)).text.includes("Just for you"));
    // No event shows that a duplicate will not come, so wait for longer than the digest delay.
    await sleep(3000);
    assert.deepEqual(mailbox.mails, [], "three nodes send one digest");

    await post(three, "/v1/auth/reset-link", { email: GRETA });
    const reset = { token: ticketOf(await mailbox.next(GRETA)), password: "quite another one" };
    const tries = await Promise.allSettled([one, two].map((node) => post(node, "/v1/auth/reset", reset)));
    assert.deepEqual(tries.map(({ status }) => status).sort(), ["fulfilled", "rejected"]);
    await assert.rejects(as(three, greta, "GET", "/v1/users/@me"), /401/);
}

async function secondFactor([one, two, three]) {
    const login = { name: "tom", password: PASSWORD };
    const tom = await post(one, "/v1/auth/register", login);
    const { secret } = await as(one, tom, "POST", "/v1/auth/totp/enroll", {});
    const { recovery_codes } = await as(two, tom, "POST", "/v1/auth/totp/confirm", { code: codeOf(secret, 0) });
    await assert.rejects(post(three, "/v1/auth/login", login), /401/);
    for (const totp of [codeOf(secret, 1), recovery_codes[0]]) {
        const tries = [one, three].map((node) => post(node, "/v1/auth/login", { ...login, totp }));
        const statuses = (await Promise.allSettled(tries)).map(({ status }) => status);
        assert.deepEqual(statuses.sort(), ["fulfilled", "rejected"], "a code is accepted only once across the cluster");
    }
}

async function claim(nodes, mailbox, olga) {
    const [one, two, three] = nodes;
    const api = `/v1/communities/${(await as(one, olga, "POST", "/v1/communities", { name: "Lab" })).id}`;
    const file = join(two.data, "export.jsonl");
    await writeFile(file, EXPORT.map((line) => JSON.stringify(line)).join("\n"));
    const [code, output] = await command(["import", file, "--community", "Lab", "--data-dir", two.data]);
    assert.equal(code, 0, output);
    const room = (await as(three, olga, "GET", `${api}/rooms`)).items.find(({ name }) => name === "old");
    const author = async (node) => (await as(node, olga, "GET", `/v1/rooms/${room.id}/messages`)).messages[0].by;
    const found = async (node) => (await as(node, olga, "GET", "/v1/search?q=ago")).items[0]?.by;
    const isBy = async (user) => {
        for (const node of nodes) {
            assert.equal(await author(node), user);
            await until(async () => (await found(node)) === user);
        }
    };
    const imported = await author(one);
    await isBy(imported);

    await post(one, "/v1/claims/mail", { email: "olaf@lab.example" });
    const link = await post(two, "/v1/claims/mail/open", { token: ticketOf(await mailbox.next("olaf@lab.example")) });
    const token = link.path.split("#")[1];
    await isBy((await post(three, "/v1/claims/register", { token, name: "olaf", password: PASSWORD })).user.id);
    await as(one, olga, "DELETE", `${api}/people/${imported}/claim`);
    await isBy(imported);
}

export default async function clusterSignIn({ visit }) {
    const port = await freePort();
    const url = `http://127.0.0.1:${port}`;
    const [provider, mailbox] = [await startProvider(url), await startMailbox()];
    const settings = {
        ...mailbox.env,
        HUBBUB__MAIL__DIGEST_AFTER: "2s",
        HUBBUB__LISTEN__URL: url,
        HUBBUB__OIDC__COMPANY__ISSUER: provider.issuer,
        HUBBUB__OIDC__COMPANY__LABEL: "Company",
        HUBBUB__OIDC__COMPANY__CLIENT_ID: "hubbub-client",
        HUBBUB__OIDC__COMPANY__CLIENT_SECRET: SECRET,
    };
    const cluster = await startCluster({ settings, port });
    try {
        const olga = await post(cluster, "/v1/setup", { token: cluster.setupToken, name: "olga", password: PASSWORD });
        await mailedLinks(cluster.nodes, mailbox, olga);
        await secondFactor(cluster.nodes);
        await claim(cluster.nodes, mailbox, olga);

        const pia = await visit(cluster).open(null, { path: "/settings/profile" });
        await pia.getByRole("link", { name: "Continue with Company" }).click();
        await pia.getByLabel("Who").fill("pia");
        await cluster.loseNode();
        pia.context().setDefaultTimeout(FAILOVER_MS);
        await pia.keyboard.press("Enter");
        await pia.getByRole("main").getByText("pia Example").first().waitFor();
        const there = await pia.context().newPage();
        await there.goto(`${provider.issuer}/session/end`);
        await button(there, "Leave").click();
        await pia.getByRole("heading", { name: "Sign in" }).waitFor();
    } finally {
        await Promise.all([cluster.stop(), provider.stop(), mailbox.stop()]);
    }
}
