/** Drives Chromium with Playwright. */

import { existsSync } from "node:fs";
import { chromium } from "playwright-core";
import { collectCoverage } from "../coverage.mjs";
import { addDeadlines } from "../deadline.mjs";

/** Journeys cause dropped connections and refused requests on purpose, and browsers log both as errors. */
const EXPECTED_ERRORS = /net::ERR_|Failed to load resource|WebSocket connection|when fetching the script/;

/** Chromium without its user interface, which the full browser builds for every profile even when it is headless. */
const HEADLESS_SHELL = "/usr/bin/chromium-headless-shell";

/**
 * `hasDeadlines` limits every call into the browser. Benchmarks leave it off, since their scripts run for minutes.
 *
 * `isLean` saves CPU time. It prefers the headless shell, and only pages opened with `hasServiceWorker` get the service
 * worker, which downloads the whole client into each profile.
 */
export async function launch({ hasDeadlines, isLean }) {
    const installed = isLean && existsSync(HEADLESS_SHELL) ? HEADLESS_SHELL : "/usr/bin/chromium";
    const browser = await chromium.launch({
        executablePath: process.env.CHROMIUM ?? installed,
        args: [
            "--no-sandbox",
            "--disable-gpu",
            "--disable-quic",
            "--disable-background-networking",
            // A microphone that beeps. A page still needs the permission.
            "--use-fake-device-for-media-stream",
            // A host for testing insecure contexts; 127.0.0.1 counts as secure.
            "--host-resolver-rules=MAP chat.test 127.0.0.1",
        ],
    });
    if (hasDeadlines) await limitUntimedCalls(browser);
    return {
        close: () => browser.close(),
        /** Opens a page in a new profile. `report` is called with each of its errors. */
        async open({ url, report, waitMs, phone, hasServiceWorker = !isLean, ...options }) {
            const size = phone ? { viewport: { width: 390, height: 844 }, hasTouch: true, isMobile: true } : {};
            const context = await browser.newContext({ viewport: { width: 1280, height: 800 }, ...size, ...options });
            context.setDefaultTimeout(waitMs);
            // Playwright's own `serviceWorkers: "block"` logs a warning, which would fail the journey.
            if (!hasServiceWorker) await context.addInitScript(() => delete Navigator.prototype.serviceWorker);
            await collectCoverage(context);
            const page = await context.newPage();
            reportErrors(page, url, report);
            return page;
        },
    };
}

/** Playwright's timeout covers actions and waits, but not these methods. Its classes are not exported. */
async function limitUntimedCalls(browser) {
    const context = await browser.newContext();
    const page = await context.newPage();
    for (const [label, instance, methods] of [
        ["browser", browser, ["newPage"]],
        ["context", context, ["close", "grantPermissions", "newCDPSession", "newPage", "route", "setOffline"]],
        ["page", page, ["addInitScript", "close", "emulateMedia", "evaluate", "setViewportSize", "title"]],
        ["page", page, ["route", "routeWebSocket", "unroute"]],
        ["locator", page.locator("html"), ["allTextContents", "count", "evaluate", "evaluateAll", "isVisible"]],
        ["element", await page.$("html"), ["evaluate", "inputValue"]],
        ["keyboard", page.keyboard, ["down", "insertText", "press", "type", "up"]],
        ["mouse", page.mouse, ["down", "move", "up"]],
        ["touchscreen", page.touchscreen, ["tap"]],
        ["devTools", await context.newCDPSession(page), ["send"]],
    ]) {
        addDeadlines(label, Object.getPrototypeOf(instance), methods);
    }
    await context.close();
}

/** Reports page errors, console warnings and missing security headers. */
function reportErrors(page, url, report) {
    page.on("pageerror", (error) => report(error.stack ?? error.message));
    page.on("console", (line) => {
        const isError = ["error", "warning"].includes(line.type()) && !EXPECTED_ERRORS.test(line.text());
        if (isError) report(line.text());
    });
    page.on("response", (response) => {
        const headers = response.headers();
        if (!response.url().startsWith(url) || response.status() === 101 || response.fromServiceWorker()) return;
        if (headers["x-content-type-options"] !== "nosniff")
            report(`${response.url()} lacks x-content-type-options: nosniff`);
        const isPage = headers["content-type"]?.startsWith("text/html");
        if (isPage && !/frame-ancestors 'none'/.test(headers["content-security-policy"] ?? "")) {
            report(`${response.url()} lacks the frame-ancestors policy`);
        }
    });
}
