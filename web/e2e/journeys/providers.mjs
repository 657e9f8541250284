/** A real OpenID provider: sign-in, role mapping, back-channel logout and a change of issuer. */

import assert from "node:assert/strict";
import { button, confirm } from "../club.mjs";
import { timedFetch } from "../deadline.mjs";
import { call, command, freePort, PASSWORD, startNode } from "../node.mjs";
import { SECRET, startProvider } from "../provider.mjs";

async function signIn(page, name) {
    await page.getByRole("link", { name: "Continue with Company" }).click();
    await page.getByLabel("Who").fill(name);
    await page.keyboard.press("Enter");
}

async function checkSettings(env) {
    const check = (more) => command(["config", "check"], { ...env, ...more });
    const [code, output] = await check({});
    assert.ok(code === 0 && output.includes("/v1/auth/oidc/company/logout"), output);
    const issuer = env.HUBBUB__OIDC__COMPANY__ISSUER;
    for (const [more, expected] of [
        [{ HUBBUB__OIDC__COMPANY__CLIENT_SECRET: "another" }, "it refuses the client"],
        [{ HUBBUB__LISTEN__URL: "https://chat.example" }, "add https://chat.example/v1/auth/oidc/company/callback"],
        [{ HUBBUB__OIDC__COMPANY__ISSUER: issuer.replace("localhost", "127.0.0.1") }, `calls itself "${issuer}"`],
        [{ HUBBUB__OIDC__COMPANY__ISSUER: `http://127.0.0.1:${await freePort()}` }, "cannot be reached"],
    ]) {
        const [code, output] = await check(more);
        assert.ok(code === 2 && output.includes(expected), output);
    }
}

export default async function providers({ visit }) {
    const [port, groups] = [await freePort(), { pia: ["staff"] }];
    const url = `http://127.0.0.1:${port}`;
    const [provider, moved] = [await startProvider(url, groups), await startProvider(url, groups)];
    const env = {
        HUBBUB__LISTEN__URL: url,
        HUBBUB__OIDC__COMPANY__ISSUER: provider.issuer,
        HUBBUB__OIDC__COMPANY__LABEL: "Company",
        HUBBUB__OIDC__COMPANY__CLIENT_ID: "hubbub-client",
        HUBBUB__OIDC__COMPANY__CLIENT_SECRET: SECRET,
    };
    const node = await startNode({ port, env });
    const restart = async (more) => {
        await node.kill();
        Object.assign(env, more);
        await node.restart();
    };
    try {
        await checkSettings(env);
        const { open, as } = visit(node);
        await call(url, null, "POST", "/v1/auth/register", { name: "olga", password: PASSWORD });
        const { id } = await as("olga", "POST", "/v1/communities", { name: "Works" });
        const role = await as("olga", "POST", `/v1/communities/${id}/roles`, { name: "Crew", permissions: "0" });
        const pias = async () =>
            (await as("olga", "GET", `/v1/communities/${id}/members`)).items.filter(({ user }) =>
                user.name.startsWith("pia"),
            );
        await restart({ HUBBUB__OIDC__COMPANY__ROLES: `staff=${id}/Crew` });

        const pia = await open(null, { path: "/settings/profile" });
        await signIn(pia, "pia");
        await pia.getByRole("main").getByText("pia Example").first().waitFor();
        assert.deepEqual(
            (await pias()).map(({ roles }) => roles),
            [[role.id]],
        );

        const there = await pia.context().newPage();
        await there.goto(`${provider.issuer}/session/end`);
        await button(there, "Leave").click();
        await pia.getByRole("heading", { name: "Sign in" }).waitFor();

        const authorization = `Basic ${btoa(`hubbub-client:${encodeURIComponent(SECRET)}`)}`;
        const body = new URLSearchParams({ grant_type: "client_credentials", resource: url });
        const { access_token } = await (
            await timedFetch(`${provider.issuer}/token`, { method: "POST", headers: { authorization }, body })
        ).json();
        assert.match((await call(url, access_token, "GET", "/v1/users/@me")).name, /^member-/);
        const identify = (token) =>
            new Promise((resolve) => {
                const socket = new WebSocket(`ws://${location.host}/v1/ws`, "hubbub.v1.json");
                socket.onopen = () => socket.send(JSON.stringify({ id: 1, op: "identify", token }));
                socket.onmessage = ({ data }) => JSON.parse(data).re === 1 && resolve("identified");
                socket.onclose = ({ code }) => resolve(code);
            });
        assert.equal(await pia.evaluate(identify, access_token), "identified");

        groups.pia = [];
        await restart({
            HUBBUB__OIDC__COMPANY__ISSUER: moved.issuer,
            HUBBUB__OIDC__COMPANY__FORMER_ISSUERS: provider.issuer,
        });
        const again = await open(null, { path: "/settings/security" });
        await signIn(again, "pia");
        await button(again, "Remove Company").waitFor();
        assert.deepEqual(
            (await pias()).map(({ roles }) => roles),
            [[]],
            "the same account, without the role",
        );

        const olga = await open("olga", { path: "/settings/security" });
        await button(olga, "Link Company").click();
        await olga.getByLabel("Who").fill("o.lga");
        await olga.keyboard.press("Enter");
        await button(olga, "Remove Company").click();
        await confirm(olga, "Remove");
        await button(olga, "Link Company").waitFor();
    } finally {
        await Promise.all([node.stop(), provider.stop(), moved.stop()]);
    }
}
