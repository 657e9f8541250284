/** Ctrl-K, people pickers and the search field lose no input, even with fast typing and slow responses. */

import assert from "node:assert/strict";
import { call, freePort, PASSWORD, until } from "../node.mjs";
import { startProxy } from "../proxy.mjs";
import { chooseFrom, composer, holds, roomLink } from "../room.mjs";

const PEOPLE = {
    kim: "Kim Sato",
    noor: "Noor Tanaka",
    noor2: "Noor Abe",
    noor3: "Noor Al",
    sam: "Sam Ek",
    samantha: "Samantha Ode",
    zoe: "Zoe Falk",
};

export default async function switcher({ node, visit }) {
    const [ids, by] = [{}, {}];
    for (const [name, display] of Object.entries(PEOPLE)) {
        const account = await call(node.url, null, "POST", "/v1/auth/register", { name, display, password: PASSWORD });
        ids[name] = account.user.id;
        by[name] = (...request) => call(node.url, account.access_token, ...request);
    }
    const { id } = await by.kim("POST", "/v1/communities", { name: "Rowers" });
    const { code } = await by.kim("POST", `/v1/communities/${id}/invites`, {});
    for (const asUser of Object.values(by)) await asUser("POST", `/v1/invites/${code}`);
    const general = (await by.kim("GET", `/v1/communities/${id}/rooms`)).items[0].id;
    await by.samantha("POST", `/v1/rooms/${general}/messages`, { text: "Oars are in the shed" });
    const direct = (await by.kim("POST", "/v1/dms", { users: [ids.noor] })).id;
    await by.noor("POST", `/v1/rooms/${direct}/messages`, { text: "Rowing tonight?" });

    const proxy = await startProxy(node, await freePort());
    // Only an import creates such accounts; the server's own tests cover the flag.
    const json = (value) => {
        for (const member of value?.items ?? []) if (member.user?.name === "noor3") member.imported = true;
        return value;
    };
    proxy.faults = { json };
    let page;
    const heading = (name) => page.getByRole("heading", { level: 1, name }).waitFor();
    const jump = async (keys) => {
        await page.keyboard.press("Control+k");
        await page.keyboard.type(keys);
    };
    const steps = {
        async "open conversation ranks first, imported author last"() {
            await jump("noor");
            await page.getByRole("option", { name: /Noor Al/ }).waitFor();
            const names = await page.getByRole("option").allTextContents();
            assert.deepEqual(names.join().match(/Noor \w+?(?=@|Imported|online|offline)/gi), [
                "Noor Tanaka",
                "Noor Abe",
                "Noor Al",
            ]);
            await page.keyboard.press("Escape");
        },
        async "Ctrl-K right after Escape opens it again, on a busy page too"() {
            await jump("noor");
            await page.getByRole("option", { name: /Noor Al/ }).waitFor();
            await page.evaluate(() => {
                // The browser then handles both keys before it reports that the dialog has closed.
                const stall = () => {
                    for (const end = performance.now() + 300; performance.now() < end; );
                };
                addEventListener("keydown", stall, { once: true });
            });
            const { keyboard } = page;
            await Promise.all([keyboard.down("Escape"), keyboard.down("Control"), keyboard.down("k")]);
            for (const key of ["k", "Control", "Escape"]) await keyboard.up(key);
            await keyboard.type("zoe");
            await page.getByRole("option", { name: /Zoe Falk/ }).waitFor();
            await keyboard.press("Escape");
            await holds(composer(page), "");
        },
        async "Enter waits for results, and later keys go to the chosen conversation"() {
            proxy.faults = { json, delayMs: 250 };
            await jump("zoe\nsee you\n");
            await heading("Zoe Falk");
            await until(async () => (await composer(page).inputValue()) === "see you");
            await composer(page).fill("");
            const { messages } = await by.kim("GET", `/v1/rooms/${direct}/messages`);
            assert.equal(messages.length, 1);
        },
        async "empty conversation is not listed"() {
            await roomLink(page, /Zoe Falk/).waitFor();
            await roomLink(page, /^general/).click();
            await roomLink(page, /Zoe Falk/).waitFor({ state: "detached" });
        },
        async "picker adds each entered name"() {
            await page.getByRole("button", { name: "New message…" }).first().click();
            await page.keyboard.type("zoe\nnobody\nsam\n");
            const dialog = page.getByRole("dialog");
            await dialog.getByRole("button", { name: "Remove Sam Ek" }).waitFor();
            assert.deepEqual(await dialog.getByRole("listitem").allTextContents(), ["Zoe Falk", "Sam Ek"]);
            await dialog.getByText("Not added: nobody").waitFor();
            await page.keyboard.press("Escape");
        },
        async "search prefers an exact name to a cached longer one"() {
            await page.keyboard.press("Control+f");
            await page.getByRole("combobox").waitFor();
            await page.keyboard.type("from:sam\noars\n");
            await until(() => /from:sam oars$/.test(new URL(page.url()).searchParams.get("q")));
        },
        async "closed conversation stays hidden until a new message"() {
            proxy.faults = {};
            await roomLink(page, /Noor Tanaka/).click();
            await heading("Noor Tanaka");
            await chooseFrom(page, "More", "Close conversation");
            await heading("general");
            await roomLink(page, /Noor Tanaka/).waitFor({ state: "detached" });
            await page.reload();
            await composer(page).waitFor();
            await roomLink(page, /^general/).waitFor();
            assert.equal(await page.locator(`nav a[href="/rooms/${direct}"]`).count(), 0);
            await by.noor("POST", `/v1/rooms/${direct}/messages`, { text: "Or tomorrow?" });
            await roomLink(page, /Noor Tanaka/).waitFor();
        },
    };
    try {
        page = await visit(proxy).open("kim", { path: `/rooms/${direct}` });
        await heading("Noor Tanaka");
        for (const [name, step] of Object.entries(steps)) {
            await step().catch((cause) => Promise.reject(new Error(name, { cause })));
        }
    } finally {
        await proxy.stop();
    }
}
