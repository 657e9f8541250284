/** Scrolling back through a room of at least 10,000 messages, at a steady speed. */

const MESSAGES = 10_000;
const PX_PER_S = 6_000;
const SECONDS = 20;

export default async function scrolling({ open, writer, community: { rooms } }) {
    const room = rooms.tides;
    const { seq } = await writer.write(room);
    if (seq < MESSAGES) await writer.fill(room, MESSAGES - seq);
    const page = await open("ana", { path: `/rooms/${room}` });
    await page.getByRole("article").first().waitFor();
    await page.getByRole("main").getByRole("log").press("End");
    await page.waitForTimeout(1_500);
    const { frames, blank } = await page.evaluate(scrollUp, { pxPerS: PX_PER_S, ms: SECONDS * 1_000 });
    const sorted = frames.toSorted((a, b) => a - b);
    return [
        {
            what: `frames a second while one scrolls back through ${MESSAGES.toLocaleString("en")} messages`,
            value: (frames.length * 1_000) / frames.reduce((sum, ms) => sum + ms, 0),
            least: 60,
        },
        { what: "the slowest of 100 of these frames", value: sorted[Math.floor(sorted.length * 0.99)], unit: "ms" },
        { what: "share of them that show no message", value: (blank / frames.length) * 100, digits: 1, unit: "%" },
    ];
}

/** In the page. */
async function scrollUp({ pxPerS, ms }) {
    const list = document.querySelector("main [role=log]");
    const { top, height } = list.getBoundingClientRect();
    const middle = top + height / 2;
    // The list sticks to the bottom until the user scrolls.
    list.dispatchEvent(new WheelEvent("wheel", { deltaY: -1 }));
    const frames = [];
    let blank = 0;
    const begun = await new Promise(requestAnimationFrame);
    for (let before = begun; before - begun < ms; ) {
        const now = await new Promise(requestAnimationFrame);
        list.scrollTop -= (pxPerS * Math.min(50, now - before)) / 1_000;
        frames.push(now - before);
        before = now;
        const rows = [...list.querySelectorAll("article")].map((row) => row.getBoundingClientRect());
        // Allow for date separators and the unread line between rows.
        if (!rows.some((row) => row.top - 60 < middle && row.bottom + 60 > middle)) blank++;
    }
    return { frames, blank };
}
