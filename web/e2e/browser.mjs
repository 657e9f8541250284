/** Browser sessions. A page error, a console warning or a missing security header fails the journey. */

import assert from "node:assert/strict";
import { mkdtemp } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { WAIT_MS, withDeadline } from "./deadline.mjs";
import { call, PASSWORD } from "./node.mjs";

/** Starts `chromium`, `firefox` or `webkit`. Only Chromium emulates touch input and being offline. */
export async function openBrowser(name = "chromium", options = {}) {
    const { launch } = await import(`./browsers/${name}.mjs`);
    const browser = await withDeadline(`${name} starts`, launch(options));
    return {
        close: () => withDeadline(`${name} closes`, browser.close()),
        peopleOf: (node) => peopleOf(browser, node),
    };
}

function peopleOf(browser, node) {
    const pages = [];
    const pageErrors = [];

    /** Opens a page that is signed in as `name`, or signed out if there is no name. */
    async function open(name, { path = "/", ...options } = {}) {
        const who = name ?? "a visitor";
        const report = (text) => pageErrors.push(`${who}: ${text}`);
        const page = await withDeadline(
            `a page opens for ${who}`,
            browser.open({ url: node.url, report, waitMs: WAIT_MS, ...options }),
        );
        pages.push(page);
        if (name) await signIn(page, name);
        await page.goto(node.url + path);
        return page;
    }

    async function signIn(page, name) {
        // Any small file puts the page on the node's origin.
        await page.goto(`${node.url}/appearance.js`);
        const status = await page.evaluate(
            async (account) => {
                const headers = { "content-type": "application/json", "x-csrf": "1" };
                const body = JSON.stringify(account);
                const { ok, status } = await fetch("/v1/auth/login", { method: "POST", headers, body });
                if (ok) localStorage.setItem("hubbub.session", '{"signedIn":true}');
                return status;
            },
            { name, password: PASSWORD },
        );
        assert.equal(status, 200, `${name} cannot sign in`);
    }

    return {
        open,
        pageErrors,
        assertNoPageErrors: () => assert.deepEqual(pageErrors, []),
        /** Signs in and makes one REST request, for setting a journey up. */
        async as(name, method, path, body) {
            const session = await call(node.url, null, "POST", "/v1/auth/login", { name, password: PASSWORD });
            return call(node.url, session.access_token, method, path, body);
        },
        async takeScreenshots(name) {
            const folder = await mkdtemp(join(tmpdir(), `journey-${name}-`));
            const open = pages.flatMap((page) => page.context().pages?.() ?? [page]);
            for (const [at, page] of open.entries()) {
                await page.screenshot({ path: join(folder, `${at}.png`) }).catch(() => {});
            }
            return folder;
        },
        leave: () => Promise.all(pages.map((page) => page.context().close())),
    };
}
