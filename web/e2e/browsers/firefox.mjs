/** Drives Firefox with Puppeteer. */

import puppeteer from "puppeteer-core";
import { Page } from "./page.mjs";

export async function launch() {
    const browser = await puppeteer.launch({
        browser: "firefox",
        executablePath: process.env.FIREFOX ?? "/usr/bin/firefox-esr",
        headless: true,
    });
    return {
        close: () => browser.close(),
        async open({ report, waitMs, phone }) {
            const profile = await browser.createBrowserContext();
            // A background tab would not render.
            const page = await profile.newPage({ type: "window" });
            await page.setViewport(phone ? { width: 390, height: 844 } : { width: 1280, height: 800 });
            page.on("pageerror", (error) => report(error.stack ?? error.message));
            return new Page(tabOf(page, profile), waitMs);
        },
    };
}

const tabOf = (page, profile) => ({
    go: (url) => page.goto(url),
    run: (expression) => page.evaluate(expression),
    point: (x, y) => page.mouse.move(x, y),
    press: async () => {
        await page.mouse.down();
        await page.mouse.up();
    },
    keyDown: (key) => page.keyboard.down(key),
    keyUp: (key) => page.keyboard.up(key),
    screenshot: (path) => page.screenshot({ path }),
    close: () => profile.close(),
});
