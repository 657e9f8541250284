/**
 * The plain page in a real browser, from an empty node to two people talking.
 *
 * Elements are found by role and label. A page error, a console error or a content policy violation fails the journey.
 */
import assert from "node:assert/strict";
import { mkdtempSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { chromium } from "playwright-core";
import { codeOf } from "../../web/e2e/totp.mjs";
import { Node } from "./node.mjs";

const WAIT_MS = 20_000;
const PASSWORD = "correct horse battery";

const folder = mkdtempSync(join(tmpdir(), "hubbub-plain-"));
const node = new Node(folder);
const errors = [];
const browser = await chromium.launch({
    executablePath: process.env.CHROMIUM ?? "/usr/bin/chromium",
    args: ["--headless", "--no-sandbox", "--disable-gpu", "--disable-quic", "--no-first-run",
        "--disable-background-networking", "--disable-component-update", "--disable-sync",
        // Over plain HTTP, browsers withhold locks, the clipboard and more from any host but localhost.
        "--host-resolver-rules=MAP hubbub.test 127.0.0.1"],
});

async function openPage(name, options) {
    const context = await browser.newContext({ viewport: { width: 1180, height: 760 }, ...options });
    context.setDefaultTimeout(WAIT_MS);
    const page = await context.newPage();
    page.on("pageerror", (error) => errors.push(`${name}: ${error.stack}`));
    page.on("console", (line) => {
        // The journey causes failed requests on purpose, and the browser logs them as errors.
        if (line.type() === "error" && !/Failed to load resource/.test(line.text())) errors.push(`${name}: ${line.text()}`);
    });
    return page;
}

async function step(name, run) {
    const start = performance.now();
    await run();
    console.log(`ok - ${name} (${Math.round(performance.now() - start)} ms)`);
}

const screenshot = (page, name) => page.screenshot({ path: join(folder, `${name}.png`) });
const button = (scope, name) => scope.getByRole("button", { name, exact: true });
const heading = (page, name) => page.getByRole("heading", { name, exact: true });
const alert = (page, text) => page.getByRole("alert").filter({ hasText: text });
const log = (page) => page.getByRole("log", { name: "Messages" });
const composer = (page) => page.getByRole("textbox", { name: "Message" });
const message = (page, text) => log(page).getByRole("article").filter({ has: page.getByText(text, { exact: true }) });
const texts = (page) => log(page).locator(".text").allTextContents();
const insecure = (url) => url.replace("127.0.0.1", "hubbub.test");

async function submitAccount(page, name, password, submit) {
    await page.getByLabel("Name").fill(name);
    await page.getByLabel("Password").fill(password);
    await button(page, submit).click();
}

async function write(page, text) {
    await composer(page).fill(text);
    await composer(page).press("Enter");
}

async function isInView(page, text) {
    const [frame, box] = await Promise.all([log(page).boundingBox(), message(page, text).boundingBox()]);
    return box.y >= frame.y && box.y + box.height <= frame.y + frame.height;
}

async function journey() {
    const setUpLink = await node.start(/http\S+\/setup#\S+(?=\s)/);
    const ana = await openPage("ana", { colorScheme: "light" });
    const bob = await openPage("bob", { colorScheme: "dark" });
    let token, general, harbour, inviteLink;
    const asAna = (...request) => node.call(token, ...request);
    const post = (room, text) => asAna("POST", `/rooms/${room}/messages`, { text });

    await step("the set-up link leads the owner to a room", async () => {
        const response = await ana.goto(setUpLink);
        assert.match(response.headers()["content-security-policy"], /^default-src 'self'/);
        await heading(ana, "Welcome to Hubbub").waitFor();
        await screenshot(ana, "set-up");
        await submitAccount(ana, "ana", PASSWORD, "Create the owner account");
        await heading(ana, "Welcome").waitFor();
        assert.equal(ana.url(), `${node.url}/`);
        await screenshot(ana, "welcome");
        await button(ana.getByRole("main"), "New community").click();
        await ana.getByRole("dialog").getByLabel("Name").fill("Rivermouth");
        await ana.keyboard.press("Enter");
        await heading(ana, "# general").waitFor();
        await ana.keyboard.type("First words");
        await ana.keyboard.press("Enter");
        await message(ana, "First words").waitFor();
        await ana.getByText(/full client.*Node\.js/).waitFor();
        general = new URL(ana.url()).hash.slice(1);
        token = (await node.call(null, "POST", "/auth/login", { name: "ana", password: PASSWORD })).access_token;
        const { community } = await asAna("GET", `/rooms/${general}`);
        harbour = (await asAna("POST", `/communities/${community}/rooms`, { name: "<i>harbour</i>" })).id;
    });

    await step("an incomplete or used set-up link shows an explanation", async () => {
        await bob.goto(`${node.url}/setup`);
        await heading(bob, "Incomplete link").waitFor();
        await bob.goto(setUpLink);
        await submitAccount(bob, "bob", PASSWORD, "Create the owner account");
        await alert(bob, "already used").waitFor();
    });

    await step("an invite link registers a second person, also over plain HTTP", async () => {
        await button(ana, "Invite people to Rivermouth").click();
        inviteLink = await ana.getByLabel("Invite link").inputValue();
        await screenshot(ana, "invite");
        await button(ana, "Copy and close").click();
        await composer(ana).press("Control+V");
        assert.equal(await composer(ana).inputValue(), inviteLink);
        await bob.goto(insecure(`${node.url}/?invite=unknown`));
        await submitAccount(bob, "bob", PASSWORD, "Create account");
        await alert(bob, "valid invite").waitFor();
        await screenshot(bob, "register-dark");
        await bob.goto(insecure(inviteLink));
        await submitAccount(bob, "bob", PASSWORD, "Create account");
        await message(bob, "First words").getByText("ana", { exact: true }).waitFor();
    });

    await step("messages, edits and deletions appear by themselves, and only as text", async () => {
        const markup = '<img src="x" onerror="alert(1)"> **hi**';
        const [edited, deleted] = [await post(general, "Low tide"), await post(general, "A mistake")];
        await write(bob, markup);
        await message(ana, markup).getByText("bob", { exact: true }).waitFor();
        await message(bob, "A mistake").waitFor();
        await asAna("PATCH", `/rooms/${general}/messages/${edited.seq}`, { text: "High tide" });
        await asAna("DELETE", `/rooms/${general}/messages/${deleted.seq}`);
        await message(bob, "High tide").getByText("(edited)").waitFor();
        await message(bob, "This message was deleted.").waitFor();
        assert.deepEqual(await texts(bob), ["First words", "High tide", "This message was deleted.", markup]);
    });

    await step("a retry after a lost answer stores the message once", async () => {
        const loseAnswer = async (route) => {
            await route.fetch();
            await route.abort();
        };
        await ana.route("**/messages", loseAnswer, { times: 1 });
        await write(ana, "Only once");
        await alert(ana, "Not sent").waitFor();
        assert.equal(await composer(ana).inputValue(), "Only once");
        await button(ana, "Send").click();
        await write(ana, "Two\nlines");
        await message(ana, "Two lines").waitFor();
        assert.equal(await message(ana, "Only once").count(), 1);
    });

    await step("a rejected message stays in the field, also while another room is open", async () => {
        const tooLong = "x".repeat(8_001);
        await write(bob, tooLong);
        await alert(bob, /Not sent.*8/).waitFor();
        await bob.getByRole("link", { name: "<i>harbour</i>" }).click();
        await heading(bob, "# <i>harbour</i>").waitFor();
        assert.equal(await composer(bob).inputValue(), "");
        await bob.goBack();
        await heading(bob, "# general").waitFor();
        assert.equal(await composer(bob).inputValue(), tooLong);
    });

    await step("older messages load on request, and a reload keeps the session and the room", async () => {
        const lines = Array.from({ length: 60 }, (_, index) => `line ${index}`);
        const oldest = await post(harbour, "Oldest");
        for (const line of lines) await post(harbour, line);
        await ana.getByRole("link", { name: "<i>harbour</i>" }).click();
        await ana.reload();
        await message(ana, "line 59").waitFor();
        assert.deepEqual(await texts(ana), lines.slice(10));
        assert.ok(await isInView(ana, "line 59"));
        await button(ana, "Show older messages").click();
        await message(ana, "Oldest").waitFor();
        await asAna("PATCH", `/rooms/${harbour}/messages/${oldest.seq}`, { text: "Still the oldest" });
        await post(harbour, "Newest");
        await message(ana, "Newest").waitFor();
        assert.deepEqual(await texts(ana), ["Still the oldest", ...lines, "Newest"]);
        assert.ok(await isInView(ana, "line 10"), "the reader keeps their place");
    });

    await step("the page fits a phone", async () => {
        await write(bob, "See you at the harbour");
        await message(bob, "See you at the harbour").waitFor();
        await screenshot(bob, "chat-dark");
        await bob.setViewportSize({ width: 360, height: 720 });
        await button(bob, "Sign out").waitFor({ state: "hidden" });
        await screenshot(bob, "phone-dark");
        await button(bob, "Rooms").click();
        await screenshot(bob, "phone-rooms-dark");
        await bob.getByRole("link", { name: "<i>harbour</i>" }).click();
        await button(bob, "Sign out").waitFor({ state: "hidden" });
        await write(bob, "wide".repeat(40));
        await message(bob, "wide".repeat(40)).waitFor();
        assert.ok(await log(bob).evaluate((it) => it.scrollWidth <= innerWidth));
    });

    await step("reading and writing resume after a restart", async () => {
        await node.stop();
        await write(ana, "Written during the outage");
        await alert(ana, "Not sent").waitFor();
        await alert(ana, "Reconnecting").waitFor();
        await alert(bob, "Reconnecting").waitFor();
        await screenshot(ana, "outage");
        await node.start(/listening on http/, "--access-ttl", "2");
        await composer(ana).press("Enter");
        for (const page of [ana, bob]) {
            await message(page, "Written during the outage").waitFor();
            await page.getByRole("alert").first().waitFor({ state: "hidden" });
            assert.ok(await isInView(page, "Written during the outage"));
        }
    });

    await step("the session outlives its access token", async () => {
        await ana.reload();
        await message(ana, "Newest").waitFor();
        await ana.waitForResponse("**/auth/refresh");
        await write(ana, "With a new token");
        await message(ana, "With a new token").waitFor();
    });

    await step("a reset ends the session, and its link works once", async () => {
        const { path } = await asAna("POST", "/admin/users/bob/reset-password", {});
        await heading(bob, "Sign in").waitFor();
        for (const result of [heading(bob, "# <i>harbour</i>"), alert(bob, "already used")]) {
            await bob.goto(insecure(node.url + path));
            await bob.getByLabel("New password").fill("a password of bob's own");
            await button(bob, "Save and sign in").click();
            await result.waitFor();
        }
    });

    await step("signing in with a one-time password asks for a new one", async () => {
        const { one_time_password } = await asAna("POST", "/admin/users/bob/reset-password", {});
        await bob.goto(`${node.url}/first/`);
        await submitAccount(bob, "bob", one_time_password, "Sign in");
        await bob.getByLabel("New password").fill(PASSWORD);
        await button(bob, "Save and sign in").click();
        await heading(bob, "# general").waitFor();
        assert.equal(bob.url(), `${node.url}/first/#${general}`);
    });

    await step("an invite link adds a signed-in person to a community", async () => {
        const { id } = await asAna("POST", "/communities", { name: "Cove" });
        const [room] = (await asAna("GET", `/communities/${id}/rooms`)).items;
        const { code } = await asAna("POST", `/communities/${id}/invites`, {});
        await post(room.id, "Welcome to the cove");
        await bob.goto(`${node.url}/first/?invite=${code}`);
        await message(bob, "Welcome to the cove").waitFor();
        await bob.goto(`${node.url}/first/?invite=unknown`);
        await alert(bob, "no longer valid").waitFor();
    });

    await step("signing out ends the session, and signing in needs the right password", async () => {
        const refreshToken = () => ana.evaluate(() => localStorage.getItem("hubbub.refresh"));
        const loggedOut = ana.waitForResponse((it) => it.url().endsWith("/auth/logout") && it.status() === 204);
        await button(ana, "Sign out").click();
        await loggedOut;
        await submitAccount(ana, "ana", "not the password", "Sign in");
        await alert(ana, "That name and password do not match.").waitFor();
        assert.equal(await refreshToken(), null);
        await submitAccount(ana, "ana", PASSWORD, "Sign in");
        await message(ana, "With a new token").waitFor();
    });

    await step("an account with a second factor is asked for its code", async () => {
        await button(ana, "Sign out").click();
        token = (await node.call(null, "POST", "/auth/login", { name: "ana", password: PASSWORD })).access_token;
        const { secret } = await asAna("POST", "/auth/totp/enroll");
        const { recovery_codes } = await asAna("POST", "/auth/totp/confirm", { code: codeOf(secret, 0) });
        await submitAccount(ana, "ana", PASSWORD, "Sign in");
        await ana.getByLabel("Code of your app").fill(recovery_codes[0]);
        await screenshot(ana, "code");
        await button(ana, "Sign in").click();
        await message(ana, "With a new token").waitFor();
    });

    assert.deepEqual(errors, []);
}

console.log(`screenshots in ${folder}`);
try {
    await journey();
    console.log("the journey is complete");
} catch (error) {
    const pages = browser.contexts().flatMap((context) => context.pages());
    for (const [index, page] of pages.entries()) await screenshot(page, `failed-${index}`).catch(() => {});
    console.error([...errors, node.output.slice(-4_000)].join("\n"));
    throw error;
} finally {
    await browser.close();
    await node.stop();
}
