/** Files: choosing, pasting and dropping them, failures, the gallery, avatars and emoji. */

import assert from "node:assert/strict";
import { button, confirm, inOwnCommunity, section } from "../club.mjs";
import { chooseFiles, picture, silence } from "../files.mjs";
import { article, composer, sees, write } from "../room.mjs";

const shows = (within, name) => within.getByRole("img", { name }).evaluate((image) => image.decode());

/** Pastes or drops a text file at the composer. */
function transferFile(page, how, name, text) {
    const dispatch = (field, [how, name, text]) => {
        const data = new DataTransfer();
        data.items.add(new File([text], name, { type: "text/plain" }));
        const init = { bubbles: true, cancelable: true, clipboardData: data, dataTransfer: data };
        field.dispatchEvent(how === "paste" ? new ClipboardEvent(how, init) : new DragEvent(how, init));
    };
    return composer(page).evaluate(dispatch, [how, name, text]);
}

export default function files({ node, open }) {
    return inOwnCommunity(node, ["fiona", "felix"], async ({ room, settings }) => {
        const [fiona, felix] = await Promise.all(
            ["fiona", "felix"].map((name) => open(name, { path: `/rooms/${room}` })),
        );
        await chooseFiles(fiona, "Attach files", picture("dawn.png", 800, 500), picture("dusk.png", 300, 600), silence);
        await transferFile(fiona, "paste", "notes.txt", "<b>High water</b> at noon");
        await transferFile(fiona, "drop", "wrong.txt", "not this one");
        await button(fiona, "Remove wrong.txt").click();
        await button(fiona, "Describe dawn.png").click();
        await fiona.getByLabel("Description").fill("The harbour at dawn");
        await confirm(fiona, "Save");
        await write(fiona, "From this morning");
        const message = article(felix, "From this morning");
        await shows(message, "The harbour at dawn");
        await message.getByText("<b>High water</b> at noon").waitFor();
        await felix.waitForFunction(() => document.querySelector("audio")?.duration === 1);
        assert.equal(await message.getByRole("listitem").count(), 4);

        await button(message, "The harbour at dawn").click();
        const gallery = felix.getByRole("dialog", { name: "Pictures" });
        await shows(gallery, "The harbour at dawn");
        await felix.keyboard.press("ArrowRight");
        await shows(gallery, "dusk.png");
        const width = async () => (await gallery.getByRole("img", { name: "dusk.png" }).boundingBox()).width;
        const fitted = await width();
        await felix.keyboard.press("+");
        await gallery.locator("[data-zoomed]").waitFor();
        assert.ok((await width()) > fitted * 1.9);
        await felix.keyboard.press("Escape");
        await gallery.waitFor({ state: "detached" });

        // The connection drops during an upload, and the message waits for the file.
        await fiona.route("**/parts/*", (route) => route.abort(), { times: 2 });
        await transferFile(fiona, "paste", "late.txt", "worth waiting for");
        await write(fiona, "One more");
        await sees(felix, "worth waiting for");

        const whole = picture("cut.png", 40, 40);
        await chooseFiles(fiona, "Attach files", { ...whole, buffer: whole.buffer.subarray(0, 60) });
        await write(fiona, "This text is kept");
        await fiona.getByRole("alert").getByText("damaged or cut off").waitFor();
        await button(fiona, "Remove cut.png").click();
        await fiona.waitForFunction(() => document.querySelector("main textarea").value === "This text is kept");

        await fiona.goto(`${node.url}/settings/profile`);
        await fiona.getByLabel("Picture", { exact: true }).setInputFiles(picture("me.png", 200, 200));
        await confirm(fiona, "Use picture");
        await button(fiona, "Remove Picture").waitFor();
        await section(fiona, "Files");
        await button(fiona, "Delete dusk.png").click();
        await confirm(fiona, "Delete file");
        await button(message, "dusk.png").waitFor({ state: "detached" });

        await fiona.goto(`${node.url}${settings}/emoji`);
        await fiona.getByLabel("Name").fill("buoy");
        await fiona.locator("input[type=file]").setInputFiles(picture("buoy.png", 64, 64));
        await fiona.getByLabel("Name").press("Enter");
        await fiona.getByText(":buoy:").waitFor();
        await section(fiona, "Files");
        await fiona.getByLabel("Never accept").fill(".exe");
        await button(fiona, "Save").click();
        await fiona.getByText("Saved.").first().waitFor();
        await felix.reload();
        await message.locator("img[src$='/small']").evaluate((image) => image.decode());
        await write(felix, "Moored at :buoy: now");
        await shows(article(felix, "Moored at"), ":buoy:");
        await transferFile(felix, "drop", "setup.exe", "a program");
        await write(felix, "Try this");
        await felix.getByText("does not accept .exe").waitFor();
        await button(felix, "Send without files").click();
        await felix.getByText("does not accept .exe").waitFor({ state: "detached" });
        await sees(felix, "Try this");
    });
}
