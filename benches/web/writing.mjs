/** Measures how soon a sent message appears, and whether a busy room slows typing. */

import { composer } from "../../web/e2e/room.mjs";

const SENT = 10;
const ARRIVING_PER_S = 100;
const ARRIVING_S = 8;
const KEY_INTERVAL_MS = 60;

export default async function writing({ open, writer, community: { rooms } }) {
    const room = rooms.tides;
    await writer.fill(room, 200);
    const page = await open("ana", { path: `/rooms/${room}` });
    await page.getByRole("article").first().waitFor();
    await page.getByRole("main").getByRole("log").press("End");
    await page.waitForTimeout(1_500);

    const frames = [];
    for (let at = 0; at < SENT; at++) {
        const words = `sent at once, ${at}`;
        await composer(page).fill(words);
        await page.evaluate(countFrames, words);
        await composer(page).press("Enter");
        frames.push(await page.evaluate(() => globalThis.framesUntilShown));
        await page.waitForTimeout(100);
    }

    await composer(page).focus();
    await page.evaluate(watchTasks);
    const arriving = writer.fill(room, ARRIVING_PER_S * ARRIVING_S, ARRIVING_PER_S);
    const keys = "While all of this arrives, somebody writes a sentence and thinks. ";
    const ends = performance.now() + ARRIVING_S * 1_000;
    for (let at = 0; performance.now() < ends; at++) {
        await page.keyboard.type(keys[at % keys.length]);
        await page.waitForTimeout(KEY_INTERVAL_MS);
    }
    const rate = await arriving;
    const { tasks, keysMs } = await page.evaluate(() => globalThis.seen);
    const busy = `while ${Math.round(rate)} messages a second arrive`;
    return [
        { what: "frames until a sent message is on the screen", value: Math.max(...frames), most: 1 },
        { what: `tasks above 50 ms in ${ARRIVING_S} s of typing, ${busy}`, value: tasks.length, most: 0 },
        { what: `longest time from a key to its letter, ${busy}`, value: Math.max(16, ...keysMs), unit: "ms" },
    ];
}

/** In the page: frames from the next Enter to the one that shows the message. */
function countFrames(words) {
    globalThis.framesUntilShown = new Promise((resolve) => {
        const begin = ({ key }) => {
            if (key !== "Enter") return;
            removeEventListener("keydown", begin, true);
            let frames = 1;
            const look = () => {
                const rows = [...document.querySelectorAll("[role=log] article")].slice(-3);
                const row = rows.find((one) => one.textContent.includes(words));
                if (row?.checkVisibility({ visibilityProperty: true }) || frames > 100) return resolve(frames);
                frames++;
                requestAnimationFrame(afterFrame);
            };
            // Rows are laid out during the frame, so inspect them after it.
            const afterFrame = () => setTimeout(look);
            requestAnimationFrame(afterFrame);
        };
        addEventListener("keydown", begin, true);
    });
}

/** In the page: notes long tasks, and how long each key takes to show. */
function watchTasks() {
    const seen = { tasks: [], keysMs: [] };
    globalThis.seen = seen;
    const watch = (type, note, options) =>
        new PerformanceObserver((list) => list.getEntries().forEach(note)).observe({ type, ...options });
    watch("longtask", ({ duration }) => seen.tasks.push(duration));
    watch("event", ({ name, duration }) => name === "keydown" && seen.keysMs.push(duration), { durationThreshold: 16 });
}
