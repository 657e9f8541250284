/**
 * `node fixture.mjs create|remove`: the accounts and the private community of a run, recorded in $HUBBUB_FIXTURE.
 *
 * The file is written after each step, so that `remove` also undoes half a `create`.
 */

import { randomBytes, randomUUID } from "node:crypto";
import { readFileSync, writeFileSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";

const { HUBBUB_URL = "", HUBBUB_TOKEN = "", HUBBUB_FIXTURE = "", ACCOUNTS } = process.env;
const WORDS = ["harbour", "lantern", "orchard", "compass", "thunder", "meadow", "violin", "glacier"];
const TRIES_MAX = 60;
const CALL_MS_MAX = 60_000;
const TOKEN_MS = 24 * 3_600_000;

/**
 * @typedef {{id: string, name: string, token: string}} Account
 * @typedef {{password: string, words: string[], accounts: Account[], community?: string, room?: string}} Fixture
 */

/**
 * Makes a request such as `GET users/@me`, and waits for rate limits.
 * @type {(token: string, request: string, body?: object) => Promise<any>}
 */
const call = async (token, request, body) => {
    const [method, path] = request.split(" ");
    const headers = { "content-type": "application/json", ...(token && { authorization: `Bearer ${token}` }) };
    for (let tries = 1; ; tries++) {
        const options = { method, headers, body: JSON.stringify(body), signal: AbortSignal.timeout(CALL_MS_MAX) };
        const response = await fetch(`${HUBBUB_URL}/v1/${path}`, options);
        const text = await response.text();
        if (response.ok) return text && JSON.parse(text);
        if (response.status !== 429 || tries === TRIES_MAX) throw new Error(`${request}: ${response.status} ${text}`);
        await sleep(1_000);
    }
};

/** @type {(name: string, password: string) => Promise<Account>} */
const createAccount = async (name, password) => {
    if (!HUBBUB_TOKEN) {
        const { user, access_token } = await call("", "POST auth/register", { name, password });
        return { id: user.id, name, token: access_token };
    }
    const { id } = await call(HUBBUB_TOKEN, "POST admin/users", { name, password });
    const { access_token } = await call(HUBBUB_TOKEN, `POST admin/users/${id}/token`, { ttl_ms: TOKEN_MS });
    return { id, name, token: access_token };
};

async function create() {
    /** @type {Fixture} */
    const fixture = { password: randomUUID(), words: WORDS, accounts: [] };
    const save = () => writeFileSync(HUBBUB_FIXTURE, JSON.stringify(fixture));
    const prefix = `load-${randomBytes(3).toString("hex")}`;
    for (let number = 0; number < Number(ACCOUNTS); number++) {
        fixture.accounts.push(await createAccount(`${prefix}-${number}`, fixture.password));
        save();
    }
    const [owner, ...members] = fixture.accounts.map(({ token }) => token);
    fixture.community = (await call(owner, "POST communities", { name: prefix, public: false })).id;
    save();
    fixture.room = (await call(owner, `GET communities/${fixture.community}/rooms`)).items[0].id;
    const { code } = await call(owner, `POST communities/${fixture.community}/invites`, {});
    for (const member of members) await call(member, `POST invites/${code}`);
    await call(owner, `POST rooms/${fixture.room}/messages`, { text: WORDS.join(" ") });
    save();
}

async function remove() {
    /** @type {Fixture} */
    const { accounts = [], community, password } = JSON.parse(readFileSync(HUBBUB_FIXTURE, "utf8") || "{}");
    if (community) await call(accounts[0].token, `DELETE communities/${community}`);
    for (const { id, token } of accounts) {
        if (HUBBUB_TOKEN) await call(HUBBUB_TOKEN, `POST admin/users/${id}/erase`, { messages: true });
        else await call(token, "POST users/@me/erase", { password, messages: true });
    }
}

const [action, remedy] =
    process.argv[2] === "create"
        ? [create, "check the URL, and set HUBBUB_TOKEN to an owner's token"]
        : [remove, `erase those in ${HUBBUB_FIXTURE} with \`hubbub user erase\``];
await action().catch((error) => {
    console.error(`cannot ${action.name} the test accounts: ${remedy} (${error.cause?.message ?? error.message})`);
    process.exitCode = 2;
});
