/** Voice messages: recorded from Chromium's fake microphone, listened to, sent and played. */

import assert from "node:assert/strict";
import { assertAccessible } from "../axe.mjs";
import { button, inOwnCommunity } from "../club.mjs";
import { composer, holds, roomLink } from "../room.mjs";
import { hasCaret } from "../stage.mjs";

async function record(page, seconds) {
    await button(page, "Record a voice message").click();
    await page.waitForFunction(
        (least) => document.querySelector("[role=timer]")?.textContent >= least,
        `0:0${seconds}`,
    );
}

/** Returns a function that waits until the page has released the microphone. */
async function watchMicrophone(page) {
    await page.evaluate(() => {
        const original = navigator.mediaDevices.getUserMedia.bind(navigator.mediaDevices);
        navigator.mediaDevices.getUserMedia = async (constraints) => {
            window.microphone = await original(constraints);
            return window.microphone;
        };
    });
    return () => page.waitForFunction(() => !window.microphone.active);
}

export default function voice({ node, open }) {
    return inOwnCommunity(node, ["vera", "viktor"], async ({ api, room, as }) => {
        await as("vera", "POST", `${api}/rooms`, { name: "galley" });
        const path = `/rooms/${room}`;
        const vera = await open("vera", { path, permissions: ["microphone"] });
        const isReleased = await watchMicrophone(vera);
        await composer(vera).fill("Typed before");
        await record(vera, 0);
        await assertAccessible(vera, "recording");
        await button(vera, "Discard recording").click();
        await isReleased();
        await hasCaret(vera, "main");

        // Leaving the room ends the recording, and keeps it.
        await record(vera, 7);
        await roomLink(vera, "galley").click();
        await isReleased();
        await roomLink(vera, "general").click();
        await button(vera, "Play voice message").click();
        await vera.waitForFunction(() => document.querySelector("audio").played.length);
        await button(vera, "Send voice message").click();
        await holds(composer(vera), "Typed before");

        const viktor = await open("viktor", { path, permissions: [] });
        const position = viktor.getByRole("slider", { name: "Position" });
        await position.press("ArrowRight");
        await button(viktor, "Speed: 1×").click();
        await button(viktor, "Play voice message").click();
        await viktor.waitForFunction(() => {
            const { played, paused, currentTime } = document.querySelector("audio");
            return played.length && paused && currentTime === 0;
        });
        const heard = await viktor.locator("audio").evaluate(({ played, playbackRate }) => ({
            from: played.start(played.length - 1),
            to: played.end(played.length - 1),
            playbackRate,
        }));
        const [{ files }] = (await as("vera", "GET", `/v1${path}/messages`)).messages;
        const { duration_ms, waveform } = files[0].voice;
        assert.deepEqual([Math.round(heard.from), heard.playbackRate, waveform.length], [5, 1.5, 64]);
        assert.ok(heard.to > 5 && duration_ms >= 7_000 && Math.max(...waveform) > 0, JSON.stringify([heard, files]));
        await button(viktor, "Play voice message").waitFor();
        await assertAccessible(viktor, "a voice message");

        // By keyboard: stop, then discard. The next one is sent without listening.
        await record(vera, 1);
        await vera.keyboard.press("Enter");
        await vera.locator("[data-recorder] [aria-label='Play voice message']:focus").waitFor();
        await vera.keyboard.press("Escape");
        await record(vera, 1);
        await button(vera, "Send voice message").click();
        await position.nth(1).waitFor();
        await isReleased();
        assert.equal((await as("vera", "GET", `/v1${path}/messages`)).messages.length, 2);

        await button(viktor, "Record a voice message").click();
        await viktor.getByRole("alert").getByText("The microphone is blocked").waitFor();
    });
}
