/** The page explains network, session and storage failures, and keeps working where it can. */

import { timedFetch } from "../deadline.mjs";
import { freePort, PASSWORD, until } from "../node.mjs";
import { startProxy } from "../proxy.mjs";
import { article, composer, sees, write } from "../room.mjs";
import { hasStored } from "../stage.mjs";

export default async function failures({ node, visit, community: { rooms } }) {
    const proxy = await startProxy(node, await freePort());
    const { open } = visit(proxy);
    const path = `/rooms/${rooms["boat-shed"]}`;
    try {
        await unexpectedResponses(await open(null, { path }), proxy);
        await twoTabs(await open("priya", { path }), proxy.url + path);
        await missingChunks(await open("dmitri", { path, hasServiceWorker: false }), proxy);
        await revokedWhileFrozen(await open("tomas", { path }), proxy);
        await forbiddenStorage(await open(null), proxy.url + path);
    } finally {
        await proxy.stop();
    }
}

const draftOf = (page) => composer(page).evaluate((field) => field.value ?? field.textContent);

async function signIn(page, name) {
    await page.getByLabel("Username").fill(name);
    await page.getByLabel("Password", { exact: true }).fill(PASSWORD);
    await page.getByRole("button", { name: "Sign in" }).click();
}

/** A captive portal, a proxy's rate limit, and a server of a newer version. */
async function unexpectedResponses(page, proxy) {
    const api = (response) => ({ respond: (path) => (path.startsWith("/v1/") ? response : undefined) });
    proxy.faults = api({ body: "<h1>Welcome to our hotel</h1>" });
    await signIn(page, "maren");
    await page.getByText("The server cannot be reached.").waitFor();
    proxy.faults = api({ status: 429, headers: { "retry-after": "7" }, body: "Slow down" });
    await signIn(page, "maren");
    await page.getByText("Try again in 7 seconds.").waitFor();
    proxy.faults = {};
    await signIn(page, "maren");
    await sees(page, "The drill is back");

    // A newer node takes over, and sends an event that this page does not know.
    const unknownEvent = { ev: "weather", wind: 7 };
    proxy.faults = {
        frame: (frame) => (frame.ev === "hello" ? [{ ...frame, version: "99.0.0" }, unknownEvent] : frame),
    };
    proxy.disconnect();
    await page.getByText("A new version of Hubbub is available.").waitFor();
    await write(page, "Still here.");
    await article(page, "Still here.").getByText("Sending").waitFor({ state: "detached" });
    proxy.faults = {};
}

/** Drafts, signing out and signing in carry over to another tab. */
async function twoTabs(one, address) {
    const other = await one.context().newPage();
    await other.goto(address);
    await sees(other, "The drill is back");
    await composer(one).fill("half a thought");
    await until(async () => (await draftOf(other)) === "half a thought");
    await one.goto(new URL("/settings", address).href);
    await one.getByRole("button", { name: "Sign out" }).first().click();
    await other.getByRole("heading", { name: "Sign in" }).waitFor();
    await signIn(one, "sol");
    await other.getByRole("button", { name: /Sol Okafor/ }).waitFor();
}

/** A chunk that fails to load affects only its view. If the first script fails, the page still shows an error. */
async function missingChunks(page, proxy) {
    await sees(page, "The drill is back");
    proxy.faults = { respond: (path) => (/members-pane.*\.js$/.test(path) ? { status: 404 } : undefined) };
    await page.getByRole("button", { name: /^Members/ }).click();
    await page.getByText("This part of the page could not be loaded.").waitFor();
    await write(page, "The list of members is gone.");
    await sees(page, "The list of members is gone.");
    proxy.faults = { respond: (path) => (/assets\/.*\.js$/.test(path) ? { status: 404 } : undefined) };
    const stranger = await page.context().browser().newPage({ serviceWorkers: "block" });
    await stranger.goto(proxy.url);
    await stranger.getByText("Hubbub could not be loaded.").waitFor();
    await stranger.close();
    proxy.faults = {};
}

/** A page whose session was revoked while it was frozen says so, and restores the draft after signing in. */
async function revokedWhileFrozen(page, proxy) {
    await sees(page, "The drill is back");
    await composer(page).fill("a long letter");
    const browser = await page.context().newCDPSession(page);
    await hasStored(page, "a long letter");
    await browser.send("Page.setWebLifecycleState", { state: "frozen" });
    const account = { name: "tomas", password: PASSWORD };
    const headers = { "content-type": "application/json" };
    const response = await timedFetch(`${proxy.url}/v1/auth/login`, {
        method: "POST",
        headers,
        body: JSON.stringify(account),
    });
    const { access_token: token } = await response.json();
    await timedFetch(`${proxy.url}/v1/auth/sessions`, {
        method: "DELETE",
        headers: { authorization: `Bearer ${token}` },
    });
    await browser.send("Page.setWebLifecycleState", { state: "active" });
    await page.getByText("You were signed out.").waitFor();
    await signIn(page, "tomas");
    await sees(page, "The drill is back");
    await until(async () => (await draftOf(page)) === "a long letter");
}

/** With browser storage denied, the page works and shows a warning. */
async function forbiddenStorage(page, address) {
    await page.addInitScript(() => {
        const forbid = () => {
            throw new DOMException("Access is denied.", "SecurityError");
        };
        for (const name of ["localStorage", "indexedDB", "caches"])
            Object.defineProperty(window, name, { get: forbid });
        Object.defineProperty(Navigator.prototype, "serviceWorker", { get: forbid });
    });
    await page.goto(address);
    await signIn(page, "yuki");
    await page.getByText("Browser storage is unavailable").waitFor();
    await sees(page, "The drill is back");
}
