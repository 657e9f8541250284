/** Somebody crops a picture and fills in their profile on a phone; another member reads their card. */

import assert from "node:assert/strict";
import { assertAccessible } from "../axe.mjs";
import { button, confirm, inOwnCommunity } from "../club.mjs";
import { picture } from "../files.mjs";
import { article, holds } from "../room.mjs";

const BIO = "I mend <b>sails</b>.\nAsk me about knots.";

/** Doubles the distance between two fingers around a point. */
async function spreadFingers(page, x, y) {
    const session = await page.context().newCDPSession(page);
    const touch = (type, ...offsets) =>
        session.send("Input.dispatchTouchEvent", {
            type,
            touchPoints: offsets.map((dx, id) => ({ id, x: x + dx, y })),
        });
    await touch("touchStart", -40, 40);
    await touch("touchMove", -80, 80);
    await touch("touchEnd");
}

/** The size of an image, and the colour of its middle. */
const measure = (image) =>
    image.evaluate(async (element) => {
        await element.decode();
        const { naturalWidth: width, naturalHeight: height } = element;
        const context = new OffscreenCanvas(width, height).getContext("2d");
        context.drawImage(element, 0, 0);
        const [red, green] = context.getImageData(width / 2, height / 2, 1, 1).data;
        return { width, height, red, green };
    });

async function cropPicture(page) {
    const input = page.getByLabel("Picture", { exact: true });
    await input.setInputFiles({ name: "broken.png", mimeType: "image/png", buffer: Buffer.from("no picture") });
    await page.getByText("This file cannot be read as a picture.").waitFor();
    await input.setInputFiles(picture("wide.png", 600, 200));
    const stage = page.getByRole("application", { name: "Position of the picture" });
    await stage.waitFor();
    await assertAccessible(page, "cropping");
    const box = await stage.boundingBox();
    const [x, y] = [box.x + box.width / 2, box.y + box.height / 2];
    await spreadFingers(page, x, y);
    await holds(page.getByRole("slider", { name: "Zoom" }), "2");
    await page.mouse.move(x, y);
    await page.mouse.down();
    await page.mouse.move(x, y - 200);
    await page.mouse.up();
    await stage.focus();
    for (let presses = 0; presses < 20; presses++) await page.keyboard.press("ArrowLeft");
    await confirm(page, "Use picture");

    // In the gradient, red grows downwards and green to the right. These are the values at (400, 150).
    const { width, height, red, green } = await measure(page.getByRole("figure").locator("img"));
    assert.equal(width, height);
    assert.ok(Math.abs(red - 191) < 7 && Math.abs(green - 150) < 7, `the middle has red ${red} and green ${green}`);
}

export default function profiles({ node, open }) {
    return inOwnCommunity(node, ["pilar", "ren"], async ({ room, as }) => {
        await as("ren", "POST", `/v1/rooms/${room}/messages`, { text: "Good morning from here." });
        const ren = await open("ren", { path: "/settings/profile", phone: true, timezoneId: "Asia/Tokyo" });
        await cropPicture(ren);
        await ren.getByLabel("Pronouns").fill("they/them");
        await ren.getByLabel("About you").fill(BIO);
        await ren.getByLabel("Time zone").selectOption({ label: "Tokyo, Asia (this device)" });
        await ren.getByRole("figure").getByText("they/them").waitFor();
        await assertAccessible(ren, "profile settings");
        await button(ren, "Save").click();
        await ren.getByText("Saved.", { exact: true }).waitFor();
        await ren.reload();
        await holds(ren.getByLabel("About you"), BIO);

        const pilar = await open("pilar", { path: `/rooms/${room}`, timezoneId: "Asia/Kolkata" });
        await button(article(pilar, "Good morning"), "Ren").click();
        const card = pilar.getByRole("dialog", { name: "About Ren" });
        await card.getByText("they/them").waitFor();
        assert.equal(await card.getByText("I mend").innerText(), BIO);
        await card.getByText("local time · 3.5 hours ahead").waitFor();
        await assertAccessible(pilar, "person card");

        // A field that is removed on another device disappears here too.
        await as("ren", "PATCH", "/v1/users/@me", { bio: "" });
        await holds(ren.getByLabel("About you"), "");

        // On a phone the card is a sheet. A tap beside it closes it, and presses nothing under it.
        await ren.goto(`${node.url}/rooms/${room}`);
        await button(article(ren, "Good morning"), "Ren").tap();
        await button(ren, "Edit profile").waitFor();
        await ren.touchscreen.tap(24, 26);
        await ren.getByRole("dialog").waitFor({ state: "detached" });
        assert.equal(new URL(ren.url()).pathname, `/rooms/${room}`);
    });
}
