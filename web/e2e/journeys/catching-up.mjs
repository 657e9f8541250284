/** Thirty unread rooms are cleared in the inbox, with one key each or by swiping. */

import assert from "node:assert/strict";
import { assertAccessible } from "../axe.mjs";
import { button, inOwnCommunity } from "../club.mjs";
import { until } from "../node.mjs";
import { act, article, roomLink, sees } from "../room.mjs";
import { blankPage, holdBack } from "../stage.mjs";

const ROOMS = 30;
/** Upper bound on how far the page's estimate of the server's clock lags. A message newer than that stays unread. */
const CLOCK_LAG_MS = 6_000;

const isAt = (page, name) => page.locator("main [aria-current]").getByRole("heading", { name, exact: true }).waitFor();
const isDone = (page) => page.getByRole("heading", { name: "You are all caught up" }).waitFor();

export default function catchingUp({ node, open }) {
    return inOwnCommunity(node, ["kira", "knut"], async ({ api, room, as, idOf }) => {
        const say = (where, text) => as("kira", "POST", `/v1/rooms/${where}/messages`, { text });
        const cabins = [];
        for (let at = 0; at < ROOMS; at++)
            cabins.push((await as("kira", "POST", `${api}/rooms`, { name: `cabin-${at}` })).id);
        const page = await blankPage(open, "knut");
        // Another device shows what the server has stored.
        const phone = await open("knut", { phone: true });
        await roomLink(phone, "cabin-29").waitFor();
        const hasUnread = (count) =>
            roomLink(phone, count ? new RegExp(`^Inbox, ${count} unread`) : /^Inbox$/).waitFor();
        const scene = { page, phone, room, cabins, as, say, hasUnread, mention: `<@${idOf("knut")}>` };
        await oneKeyEach(scene);
        await keysBeforeRoomsLoad(scene);
        await replyAndUndo(scene);
        await bySwiping(scene);
    });
}

async function oneKeyEach({ page, room, cabins, say, hasUnread }) {
    for (const [at, cabin] of cabins.entries()) await say(cabin, `Monday in cabin ${at}.`);
    await hasUnread(ROOMS);
    await page.visit(`/rooms/${room}`);
    await roomLink(page, "Inbox, 30 unread").click();
    await sees(page, "Monday in cabin 0.");
    assert.equal(await article(page, "Monday in cabin 25.").count(), 0, "a distant room was loaded");
    for (let at = 0; at < ROOMS; at++) {
        await page.locator("main [aria-current]").getByText(`Monday in cabin ${at}.`).waitFor();
        await page.keyboard.press("e");
    }
    await isDone(page);
    await hasUnread(0);
}

/** Keys are pressed before the rooms load. Each room's second message is not pushed, so the page's heads are stale. */
async function keysBeforeRoomsLoad({ page, room, cabins, say, hasUnread }) {
    await roomLink(page, "general").click();
    await page.waitForURL(`**/${room}`);
    for (const text of ["Tuesday morning.", "Tuesday evening."]) for (const cabin of cabins) await say(cabin, text);
    // A heartbeat corrects the estimate that the page made while it was busy starting.
    await page.evaluate(() => dispatchEvent(new Event("online")));
    await page.waitForTimeout(CLOCK_LAG_MS);
    await hasUnread(ROOMS);
    await roomLink(page, "Inbox, 30 unread").click();
    await isAt(page, "cabin-0");
    const release = await holdBack(page, "**/messages?limit=*");
    await page.keyboard.type("e".repeat(ROOMS));
    await isDone(page);
    await say(cabins.at(-1), "After the last key.");
    release();
    await hasUnread(1);
    await sees(page, "After the last key.");
    assert.equal(await article(page, "Tuesday").count(), 0);
    await page.keyboard.press("e");
    await hasUnread(0);
}

async function replyAndUndo({ page, room, cabins, as, say, hasUnread, mention }) {
    await page.visit("/appearance.js");
    await say(cabins[0], "Wednesday is quiet.");
    await say(cabins[9], `Can you steer, ${mention}?`);
    for (let count = 1; count <= 22; count++) await say(cabins[9], `Log entry ${count}.`);
    const { seq } = await as("knut", "POST", `/v1/rooms/${room}/messages`, { text: "Which knot holds best?" });
    const { room: thread } = await as("knut", "POST", `/v1/rooms/${room}/messages/${seq}/thread`, { title: "Knots" });
    await as("knut", "PUT", `/v1/rooms/${thread}/follow`);
    await say(thread, "A bowline.");
    await until(async () => (await as("knut", "GET", "/v1/users/@me/mentions")).items.length);
    await hasUnread(3);
    await page.visit("/inbox");

    // A long room is folded, except for the mention.
    await sees(page, "Can you steer");
    assert.deepEqual(await page.locator("[data-item] h2").allTextContents(), ["cabin-9", "Knots", "cabin-0"]);
    assert.equal(await article(page, "Log entry 1.").count(), 0);
    await assertAccessible(page, "the stream");
    await button(page, "Show earlier unread messages").click();
    await sees(page, "Log entry 1.");

    // The reply contains letters that are also shortcuts.
    await page.keyboard.type("jrOkay, jeez");
    await page.keyboard.press("Enter");
    await until(
        async () => (await as("kira", "GET", `/v1/rooms/${thread}/messages`)).messages.at(-1).text === "Okay, jeez",
    );
    await sees(page, "Okay, jeez");
    await sees(page, "A bowline.");
    await assertAccessible(page, "a reply in the stream");
    await page.keyboard.press("Escape");
    await page.keyboard.press("e");

    // A message that arrives after its room was rendered stays unread.
    await isAt(page, "cabin-0");
    await sees(page, "Wednesday is quiet.");
    await say(cabins[0], "Not any more.");
    await button(page, "Show 1 newer message").waitFor();
    await page.keyboard.press("e");
    await sees(page, "Not any more.");
    assert.equal(await article(page, "Wednesday is quiet.").count(), 0);
    await act(page, "Not any more.", /^Reply$/);
    await page.getByText("Replying to Kira").waitFor();

    await button(page, "Mark all as read").click();
    await hasUnread(0);
    await page.keyboard.press("z");
    await isAt(page, "cabin-9");
    await sees(page, "Can you steer");
    await hasUnread(2);
}

async function bySwiping({ phone, hasUnread }) {
    for (const name of [/^Inbox/, /^Threads/, /^Direct/]) {
        const { y, height } = await roomLink(phone, name).boundingBox();
        assert.ok(y + height < 200, `${name} is at the top, however many rooms there are`);
    }
    await roomLink(phone, /^Inbox/).tap();
    await sees(phone, "Not any more.");
    await assertAccessible(phone, "the stream on a phone");
    await swipe(phone, -150);
    await isAt(phone, "cabin-9");
    await sees(phone, "Log entry 22.");
    await swipe(phone, 40);
    await isAt(phone, "cabin-9");
    await swipe(phone, 150);
    await phone.getByRole("heading", { name: "cabin-9" }).waitFor({ state: "detached" });
    await button(phone, "Back to the top").tap();
    await isAt(phone, "cabin-0");
    await button(phone, "Mark as read").tap();
    await isDone(phone);
    await button(phone, "Back to the list").tap();
    await hasUnread(0);
}

/** Drags the current room sideways with a finger. */
async function swipe(page, distance) {
    const { y } = await page.locator("main [aria-current]").boundingBox();
    const session = await page.context().newCDPSession(page);
    const touch = (type, ...offsets) =>
        session.send("Input.dispatchTouchEvent", {
            type,
            touchPoints: offsets.map((offset) => ({ x: 195 + offset, y: y + 24 })),
        });
    await touch("touchStart", 0);
    for (const share of [0.5, 0.75, 1]) await touch("touchMove", distance * share);
    await touch("touchEnd");
}
