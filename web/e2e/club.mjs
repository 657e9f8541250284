/** A separate community with new accounts, for journeys that change permissions or membership. */

import assert from "node:assert/strict";
import { call, PASSWORD } from "./node.mjs";

/** Runs `play` with a public community that the first of `names` owns, and deletes it if that succeeds. */
export async function inOwnCommunity(node, names, play) {
    const accounts = {};
    for (const name of names) {
        const display = name[0].toUpperCase() + name.slice(1);
        accounts[name] = await call(node.url, null, "POST", "/v1/auth/register", { name, display, password: PASSWORD });
        assert.equal(accounts[name].user.display, display, `another journey has registered ${name}`);
    }
    const as = (name, ...request) => call(node.url, accounts[name].access_token, ...request);
    const [owner, ...members] = names;
    const { id } = await as(owner, "POST", "/v1/communities", { name: "Club", public: true });
    const api = `/v1/communities/${id}`;
    for (const name of members) await as(name, "PUT", `${api}/members/@me`);
    const [{ id: room }] = (await as(owner, "GET", `${api}/rooms`)).items;
    await play({ id, api, room, as, idOf: (name) => accounts[name].user.id, settings: `/communities/${id}/settings` });
    await as(owner, "DELETE", api);
}

export const button = (within, name) => within.getByRole("button", { name, exact: true });
export const section = (page, name) => page.getByRole("link", { name, exact: true }).click();

/** Presses a button of the open dialog, and waits until that has closed. */
export async function confirm(page, name) {
    const dialog = page.locator("dialog[open]");
    await button(dialog, name).click();
    await dialog.waitFor({ state: "detached" });
}
