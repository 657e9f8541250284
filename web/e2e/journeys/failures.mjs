/** What goes wrong between a page and its server, or in the browser, is said in one sentence, and the rest goes on. */

import { standBetween } from "../between.mjs";
import { timedFetch } from "../deadline.mjs";
import { freePort, PASSWORD, until } from "../node.mjs";
import { article, composer, sees, write } from "../room.mjs";
import { hasStored } from "../stage.mjs";

export default async function failures({ node, visit, community: { rooms } }) {
    const between = await standBetween(node, await freePort());
    const { open } = visit(between);
    const path = `/rooms/${rooms["boat-shed"]}`;
    try {
        await answersOfOthers(await open(null, { path }), between);
        await twoTabs(await open("priya", { path }), between.url + path);
        await missingParts(await open("dmitri", { path, hasServiceWorker: false }), between);
        await signedOutAtNight(await open("tomas", { path }), between);
        await forbiddenStorage(await open(null), between.url + path);
    } finally {
        await between.leave();
    }
}

const draftOf = (page) => composer(page).evaluate((field) => field.value ?? field.textContent);

async function signIn(page, name) {
    await page.getByLabel("Username").fill(name);
    await page.getByLabel("Password", { exact: true }).fill(PASSWORD);
    await page.getByRole("button", { name: "Sign in" }).click();
}

/** A proxy that has lost its server, and one that finds that enough was asked. */
async function answersOfOthers(page, between) {
    const api = (answer) => ({ answer: (path) => (path.startsWith("/v1/") ? answer : undefined) });
    between.trouble = api({ body: "<h1>Welcome to our hotel</h1>" });
    await signIn(page, "maren");
    await page.getByText("The server cannot be reached.").waitFor();
    between.trouble = api({ status: 429, headers: { "retry-after": "7" }, body: "Slow down" });
    await signIn(page, "maren");
    await page.getByText("Try again in 7 seconds.").waitFor();
    between.trouble = {};
    await signIn(page, "maren");
    await sees(page, "The drill is back");

    // A node of another version takes over, and says things that this page has never heard of.
    const news = { ev: "weather", wind: 7 };
    between.trouble = { frame: (frame) => (frame.ev === "hello" ? [{ ...frame, version: "99.0.0" }, news] : frame) };
    between.cut();
    await page.getByText("A new version of Hubbub is available.").waitFor();
    await write(page, "Still here.");
    await article(page, "Still here.").getByText("Sending").waitFor({ state: "detached" });
    between.trouble = {};
}

/** What is written, chosen and ended in one tab holds in the other. */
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

/** A part that does not come leaves the others as they are; without the first script there is still a sentence. */
async function missingParts(page, between) {
    await sees(page, "The drill is back");
    between.trouble = { answer: (path) => (/members-pane.*\.js$/.test(path) ? { status: 404 } : undefined) };
    await page.getByRole("button", { name: /^Members/ }).click();
    await page.getByText("This part of the page could not be loaded.").waitFor();
    await write(page, "The list of members is gone.");
    await sees(page, "The list of members is gone.");
    between.trouble = { answer: (path) => (/assets\/.*\.js$/.test(path) ? { status: 404 } : undefined) };
    const stranger = await page.context().browser().newPage({ serviceWorkers: "block" });
    await stranger.goto(between.url);
    await stranger.getByText("Hubbub could not be loaded.").waitFor();
    await stranger.close();
    between.trouble = {};
}

/** A page that slept while its session was ended says so, and has the draft when its person is back. */
async function signedOutAtNight(page, between) {
    await sees(page, "The drill is back");
    await composer(page).fill("a long letter");
    const browser = await page.context().newCDPSession(page);
    await hasStored(page, "a long letter");
    await browser.send("Page.setWebLifecycleState", { state: "frozen" });
    const account = { name: "tomas", password: PASSWORD };
    const headers = { "content-type": "application/json" };
    const answer = await timedFetch(`${between.url}/v1/auth/login`, {
        method: "POST",
        headers,
        body: JSON.stringify(account),
    });
    const { access_token: token } = await answer.json();
    await timedFetch(`${between.url}/v1/auth/sessions`, {
        method: "DELETE",
        headers: { authorization: `Bearer ${token}` },
    });
    await browser.send("Page.setWebLifecycleState", { state: "active" });
    await page.getByText("You were signed out.").waitFor();
    await signIn(page, "tomas");
    await sees(page, "The drill is back");
    await until(async () => (await draftOf(page)) === "a long letter");
}

/** A browser that keeps nothing shows the page all the same, and warns of it. */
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
