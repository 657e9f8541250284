/** Reading far back: imported days, links that keep their place, and messages that were deleted. */

import assert from "node:assert/strict";
import { timedFetch } from "../deadline.mjs";
import { until } from "../node.mjs";
import { act, article, choose, pane, sees } from "../room.mjs";
import { inOwnRoom } from "../stage.mjs";

export default async function history(journey) {
    for (const step of [importedDays, linkKeepsPlace, clickWhileScrolling, deleted]) await step(journey);
}

/** 100 messages a day from 20 April 2020 on. */
async function importInto({ node, community }, room, count, more = () => ({})) {
    const lines = Array.from({ length: count }, (_, at) => ({
        id: `${room}-${at}`,
        room,
        user: at % 3 ? "keeper" : "pilot",
        ts: new Date(Date.UTC(2020, 3, 20 + Math.floor(at / 100), 12, at % 100)).toISOString(),
        text: `Entry ${at}: ${"wind and weather, ".repeat(at % 9)}`,
        ...more(at),
    }));
    const response = await timedFetch(`${node.url}/v1/admin/import?community=${community.community.name}`, {
        method: "POST",
        headers: { authorization: `Bearer ${community.people.ana.token}`, "content-type": "application/x-ndjson" },
        body: lines.map((line) => JSON.stringify(line)).join("\n"),
    });
    assert.match(await response.text(), /"done"/);
}

const log = (page) => page.getByRole("main").getByRole("log");

/** Waits until the element is in the list's viewport, not merely rendered. */
const isInView = (page, found) =>
    until(async () => {
        const [list, box] = [await log(page).boundingBox(), await found.boundingBox()];
        return list && box && box.y >= list.y && box.y + box.height <= list.y + list.height;
    });

/** The last step of a scroll can fall between pressing and releasing the button. */
export const clickWhileScrolling = (journey) =>
    inOwnRoom(journey, "moorings", async (room) => {
        for (let berth = 0; berth < 20; berth++) await room.say("ana", `Berth ${berth}\nis free`);
        const { seq } = await room.say("ana", "Who takes the last one?");
        await room.say("ana", "I do.", await room.threadOf(seq));
        const page = await journey.open("ana", { path: room.path });
        await page.getByRole("link", { name: /1 reply/ }).hover();
        await page.mouse.down();
        await log(page).evaluate(
            (list) =>
                new Promise((resolve) => {
                    list.addEventListener("scroll", () => resolve(), { once: true });
                    list.scrollTop -= 2;
                }),
        );
        await page.mouse.up();
        await pane(page).getByText("I do.").waitFor();
    });

export const importedDays = (journey) =>
    inOwnRoom(journey, "logbook", async (room) => {
        await room.say("maren", "Bringing the old log over.");
        const page = await journey.open("sol", { path: room.path });
        await page.getByRole("button", { name: /^Members \(/ }).waitFor();
        await importInto(journey, "logbook", 140);
        const last = article(page, "Entry 139:");
        await last.waitFor();
        assert.match(await last.locator("time").getAttribute("datetime"), /^2020-04-21/);

        // The day's separator is 40 rows further up.
        const pill = page.getByRole("button", { name: "Tuesday, April 21, 2020" }).last();
        await isInView(page, pill);
        await pill.click();
        await page.getByRole("dialog", { name: "Go to a date" }).getByText("April 2020").waitFor();
        await page.close();
    });

export const linkKeepsPlace = (journey) =>
    inOwnRoom(journey, "almanac", async (room) => {
        await importInto(journey, "almanac", 300);
        const { messages } = await room.as("ana", "GET", `/v1/rooms/${room.id}/messages?after=40&limit=1`);
        const [{ seq }] = messages;
        const page = await journey.open("sol", { path: `${room.path}/${seq}` });
        const linked = page.getByRole("main").locator(`[data-seq="${seq}"]`);
        const openers = [
            () => page.getByRole("button", { name: /^Members \(/ }).click(),
            () => page.getByRole("button", { name: "Pinned messages" }).click(),
            () => act(page, messages[0].text.trim(), "Open thread"),
        ];
        for (const [at, open] of openers.entries()) {
            const emoji = ["⚓", "🌊", "🐦"][at];
            await isInView(page, linked);
            await open();
            await pane(page).getByRole("heading").first().waitFor();
            // This reaction arrives after any page of history that opening the pane has requested.
            await room.as("ana", "PUT", `/v1/rooms/${room.id}/messages/${seq}/reactions/${encodeURIComponent(emoji)}`);
            await linked.getByRole("button", { name: emoji }).waitFor();
            await isInView(page, linked);
            await pane(page).getByRole("button", { name: "Close" }).click();
            await pane(page).waitFor({ state: "detached" });
        }
        await isInView(page, linked);
        await page.getByRole("button", { name: "Jump to present" }).click();
        await isInView(page, article(page, "Entry 299:"));
        await page.close();
    });

export const deleted = (journey) =>
    inOwnRoom(journey, "jetsam", async (room) => {
        const remove = ({ seq }) => room.as("ana", "DELETE", `/v1/rooms/${room.id}/messages/${seq}`);
        const root = await room.say("sol", "With a thread");
        await room.say("maren", "A reply", await room.threadOf(root.seq));
        await remove(root);
        const kept = await room.say("sol", "Before the spam");
        await room.as("sol", "POST", `/v1/rooms/${room.id}/messages`, { text: "My answer", reply_to: kept.seq });
        // More than two pages.
        await importInto(journey, "jetsam", 120, () => ({ kind: "deleted", text: "" }));
        const spam = await room.say("maren", "Spam");
        await remove(spam);

        const page = await journey.open("sol", { path: room.path });
        await sees(page, "Before the spam");
        await article(page, "This message was deleted.")
            .getByRole("link", { name: /1 reply/ })
            .waitFor();
        assert.equal(await page.getByRole("article").count(), 3);
        assert.equal(await log(page).getByText("New", { exact: true }).count(), 0);
        await page.getByRole("button", { name: "Reply to Sol Okafor Before the spam" }).waitFor();

        await choose(page, "My answer", "Delete");
        await page.getByRole("dialog").getByRole("button", { name: "Delete" }).click();
        await until(async () => (await page.getByRole("article").count()) === 2);

        await page.goto(`${journey.node.url}${room.path}/${spam.seq}`);
        await page.getByRole("status").getByText("This message was deleted.").waitFor();
        await sees(page, "Before the spam");
        await page.close();
    });
