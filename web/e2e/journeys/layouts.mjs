/** Nothing overflows the page in a right-to-left language, at 400 % zoom, or with large text. */

import assert from "node:assert/strict";
import { until } from "../node.mjs";
import { composer } from "../room.mjs";

const VARIANTS = {
    "right to left": { preferences: { language: "xb" } },
    "zoomed in": { viewport: { width: 320, height: 256 } },
    "large text": { preferences: { textSize: 150 } },
};

export default async function layouts({ open, community: { community, rooms } }) {
    const room = `/rooms/${rooms.general}`;
    const paths = [
        room,
        `${room}/thread/${rooms.thread}`,
        `${room}/members`,
        `${room}/search?q=canoe+OR+ropes`,
        "/settings/appearance",
        `/communities/${community.id}/settings/rooms`,
        `/communities/${community.id}/settings/members`,
        "/operator/overview",
    ];
    const findings = [];
    for (const [name, { preferences, ...options }] of Object.entries(VARIANTS)) {
        const page = await open("ana", options);
        if (preferences) {
            await page.evaluate(
                (chosen) => localStorage.setItem("hubbub.preferences", chosen),
                JSON.stringify(preferences),
            );
        }
        for (const path of paths) {
            await page.goto(new URL(path, page.url()).href);
            await page.getByRole("heading").first().waitFor();
            await page.waitForLoadState("networkidle");
            for (const what of await page.evaluate(findClipped)) findings.push(`${name}, ${path}: ${what}`);
        }
        if (name === "right to left") await assertMirrored(page, room);
    }
    assert.deepEqual(findings, []);
}

/** Runs in the page. Lists the controls and texts that are clipped by its sides and cannot be scrolled to. */
function findClipped() {
    const isScrolled = (element) => {
        for (let box = element.parentElement; box; box = box.parentElement) {
            if (box.scrollWidth > box.clientWidth && /auto|scroll/.test(getComputedStyle(box).overflowX)) return true;
        }
        return false;
    };
    const found = [...document.querySelectorAll("a, button, input, textarea, select, h1, h2, h3, p")].filter(
        (element) => {
            const { left, right, width } = element.getBoundingClientRect();
            const isVisible = width > 1 && element.checkVisibility({ visibilityProperty: true, opacityProperty: true });
            return isVisible && (left < -1 || right > innerWidth + 1) && !isScrolled(element);
        },
    );
    return found.map((element) => `${element.tagName} "${element.ariaLabel ?? element.textContent.slice(0, 40)}"`);
}

/** Asserts that the room list is on the right, the messages in the middle, and the pane on the left. */
async function assertMirrored(page, room) {
    await page.goto(new URL(`${room}/members`, page.url()).href);
    await page.getByRole("heading", { name: "Members" }).waitFor();
    const places = [page.getByRole("navigation").first(), composer(page), page.getByRole("complementary")];
    // Elements have no box while the live page replaces the cached snapshot.
    let boxes = [];
    await until(async () => {
        boxes = await Promise.all(places.map((place) => place.boundingBox()));
        return boxes.every(Boolean);
    });
    const [lists, field, pane] = boxes;
    assert.ok(lists.x > field.x && field.x > pane.x, "it is laid out from right to left");
}
