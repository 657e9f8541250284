/** Attachments fill their rows, and the file input takes drops and shows its progress. */

import assert from "node:assert/strict";
import { assertAccessible } from "../axe.mjs";
import { button, inOwnCommunity } from "../club.mjs";
import { picture, silence, upload } from "../files.mjs";
import { article, holds, sees } from "../room.mjs";
import { blankPage, holdBack } from "../stage.mjs";

function drop(input, { name, mimeType, buffer }) {
    const dispatch = (element, [name, type, bytes]) => {
        const dataTransfer = new DataTransfer();
        dataTransfer.items.add(new File([new Uint8Array(bytes)], name, { type }));
        element.dispatchEvent(new DragEvent("drop", { dataTransfer, bubbles: true, cancelable: true }));
    };
    return input.evaluate(dispatch, [name, mimeType, [...buffer]]);
}

export default function fileLayout({ node, open }) {
    return inOwnCommunity(node, ["greta"], async ({ room, as, settings }) => {
        const call = (...request) => as("greta", ...request);
        const files = [];
        for (const file of [silence, ...[20, 40, 60, 80].map((width) => picture(`${width}.png`, width, 50))])
            files.push(await upload(node, call, file));
        await call("POST", `/v1/rooms/${room}/messages`, { text: "Mixed", files });
        const page = await blankPage(open, "greta");
        await page.visit(`/rooms/${room}`);
        await sees(page, "calm.wav");
        const boxes = await article(page, "Mixed")
            .getByRole("listitem")
            .evaluateAll((items) => items.map((item) => item.getBoundingClientRect().toJSON()));
        const [first, second, third, fourth, audio] = boxes;
        assert.equal(new Set(boxes.slice(0, 4).map(({ width, height }) => `${width} ${height}`)).size, 1);
        assert.deepEqual(
            [first.left, second.right, third.left, fourth.right],
            [audio.left, audio.right, audio.left, audio.right],
        );

        await page.visit(`${settings}/emoji`);
        const input = page.getByLabel("Picture", { exact: true });
        await drop(input, silence);
        await page.getByRole("alert").getByText("Choose one of these types: PNG, JPEG, GIF, WEBP.").waitFor();
        await drop(input, picture("Red Buoy.png", 32, 32));
        await holds(page.getByLabel("Name"), "red_buoy");
        await assertAccessible(page, "a new emoji");
        const release = await holdBack(page, "**/complete");
        await button(page, "Add emoji").click();
        await page.getByRole("progressbar", { name: "Uploading…" }).waitFor();
        release();
        await page.getByRole("img", { name: ":red_buoy:" }).evaluate((image) => image.decode());
        await page.getByText("Choose a file").waitFor();
    });
}
