/** `node tools/icons.mjs`: draws the icons of tabs and installed pages from public/icon.svg. */

import { readFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { chromium } from "playwright-core";

const folder = fileURLToPath(new URL("../public/", import.meta.url));
const svg = readFileSync(`${folder}icon.svg`, "utf8");
/** Square and with more padding, for systems that apply their own mask. */
const whole = svg.replace('rx="18"', 'x="-8" y="-8"').replace(/(width|height)="64"/g, '$1="80"').replace("0 0 64 64", "-7 -7 78 78");

const browser = await chromium.launch({ executablePath: process.env.CHROMIUM ?? "/usr/bin/chromium" });
for (const [name, drawing, size] of [
    ["icon-48", svg, 48],
    ["icon-192", svg, 192],
    ["icon-512", svg, 512],
    ["icon-maskable-512", whole, 512],
    ["apple-touch-icon", whole, 180],
]) {
    const page = await browser.newPage({ viewport: { width: size, height: size } });
    await page.setContent(`<style>body { margin: 0 } svg { display: block }</style>${drawing}`);
    await page.screenshot({ path: `${folder}${name}.png`, omitBackground: true });
}
await browser.close();
