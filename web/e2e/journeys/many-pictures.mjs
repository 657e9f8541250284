/** A room with 200 pictures scrolls without a jump, however late they load. */

import assert from "node:assert/strict";
import { inOwnCommunity } from "../club.mjs";
import { picture, upload } from "../files.mjs";
import { sees } from "../room.mjs";
import { delayRequests } from "../stage.mjs";

/** Scrolls up by `step`. Returns the largest deviation of a visible message from its expected position, in pixels. */
async function scrollUp(log, step) {
    const middle = log.getBoundingClientRect().top + log.clientHeight / 3;
    const anchor = [...log.querySelectorAll("article")].find((one) => one.getBoundingClientRect().bottom > middle);
    const expected = anchor.getBoundingClientRect().top + Math.min(step, log.scrollTop);
    log.dispatchEvent(new WheelEvent("wheel", { deltaY: -step, bubbles: true }));
    log.scrollTop -= step;
    let worst = 0;
    for (let frame = 0; frame < 6; frame++) {
        // The newest observer runs last before a frame is painted, so it measures the painted position.
        await new Promise(requestAnimationFrame);
        const top = await new Promise((painted) => {
            new ResizeObserver((_, observer) => {
                observer.disconnect();
                painted(anchor.getBoundingClientRect().top);
            }).observe(anchor);
        });
        worst = Math.max(worst, Math.abs(top - expected));
    }
    return worst;
}

export default function manyPictures({ node, open }) {
    return inOwnCommunity(node, ["petra"], async ({ room, as }) => {
        const call = (...request) => as("petra", ...request);
        for (let at = 0; at < 200; at++) {
            const file = await upload(node, call, picture(`${at}.png`, 60 + ((at * 37) % 300), 40 + ((at * 53) % 200)));
            await call("POST", `/v1/rooms/${room}/messages`, { text: `Picture ${at}.`, files: [file] });
        }
        const page = await open("petra", { path: `/rooms/${room}` });
        await delayRequests(page, "**/v1/files/*/medium*", 150);
        await sees(page, "Picture 199.");
        const log = page.getByRole("main").getByRole("log");
        for (let step = 0; !(await page.getByText("Picture 0.").isVisible()); step++) {
            assert.ok(step < 400, "the first picture is reached");
            const jump = await log.evaluate(scrollUp, 300);
            assert.ok(jump <= 1, `step ${step} jumps by ${jump} pixels`);
        }
    });
}
