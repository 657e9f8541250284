/**
 * The subset of Playwright's `Page` that the journeys use, for browsers that Playwright cannot drive.
 *
 * Each browser supplies a tab with `go(url)`, `run(expression)`, `point(x, y)` and `press()` for the mouse,
 * `keyDown(key)`, `keyUp(key)`, `screenshot(path)` and `close()`.
 */

import { addDeadlines, until } from "../deadline.mjs";
import { find } from "./find.mjs";

/** Serialises a value as JavaScript source. */
function toSource(value) {
    if (value instanceof RegExp || value === undefined) return String(value);
    if (Array.isArray(value)) return `[${value.map(toSource)}]`;
    if (typeof value !== "object" || value === null) return JSON.stringify(value);
    return `{${Object.entries(value).map(([key, inner]) => `${JSON.stringify(key)}: ${toSource(inner)}`)}}`;
}

/** The centre of an element, or null while it is moving, disabled or covered. */
async function clickPoint(element) {
    const middle = () => {
        const { left, top, width, height } = element.getBoundingClientRect();
        return [Math.round(left + width / 2), Math.round(top + height / 2)];
    };
    const isInside = ([x, y]) => x >= 0 && y >= 0 && x < innerWidth && y < innerHeight;
    if (!isInside(middle())) element.scrollIntoView({ block: "center" });
    const before = String(middle());
    const twoFrames = new Promise((resolve) => requestAnimationFrame(() => requestAnimationFrame(resolve)));
    await Promise.race([twoFrames, new Promise((resolve) => setTimeout(resolve, 1_000))]);
    if (String(middle()) !== before) return null;
    const hit = document.elementFromPoint(...middle());
    return hit && !element.disabled && element.contains(hit) ? middle() : null;
}

/** Replaces a field's value, with the input events of typing or pasting. */
function write(field, text) {
    field.focus();
    field.select();
    if (text) document.execCommand("insertText", false, text);
    else if (field.value) document.execCommand("delete");
}

/** Builds locators within a page or another locator. */
class Scope {
    constructor(page, steps) {
        this.page = page;
        this.steps = steps;
    }

    #within = (...steps) => new Locator(this.page, [...this.steps, ...steps]);
    getByRole = (role, { name, exact } = {}) => this.#within({ role, name, exact });
    getByLabel = (label, { exact } = {}) => this.#within({ label, exact });
    getByText = (text, { exact } = {}) => this.#within({ text, exact });
    locator = (css, { hasText } = {}) => this.#within({ css }, { has: hasText });
    filter = ({ hasText }) => this.#within({ has: hasText });
    nth = (at) => this.#within({ at });
    first = () => this.nth(0);
    last = () => this.nth(-1);
}

class Locator extends Scope {
    #all = (expression) => this.page.tab.run(`((all) => ${expression})((${find})(${toSource(this.steps)}))`);
    count = () => this.#all("all.length");
    allTextContents = () => this.#all("all.map((one) => one.textContent)");

    async waitFor({ state = "visible" } = {}) {
        const shouldExist = state === "visible" || state === "attached";
        await this.page.until(
            async () => (await this.count()) > 0 === shouldExist,
            `${state}: ${toSource(this.steps)}`,
        );
    }

    async evaluate(run, value) {
        await this.waitFor();
        return this.#all(`(${run})(all[0], ${toSource(value)})`);
    }

    inputValue = () => this.evaluate((field) => field.value);
    focus = () => this.evaluate((element) => element.focus());
    fill = (text) => this.evaluate(write, text);
    selectText = () => this.evaluate((field) => field.select());

    /** Waits until the element is stable and not covered. */
    async hover() {
        const check = () => this.#all(`all[0] ? (${clickPoint})(all[0]) : null`);
        const place = await this.page.until(check, `clickable: ${toSource(this.steps)}`);
        await this.page.tab.point(...place);
    }

    async click() {
        await this.hover();
        await this.page.tab.press();
    }
    tap = () => this.click();

    async press(keys) {
        await this.focus();
        await this.page.keyboard.press(keys);
    }

    async pressSequentially(text) {
        await this.focus();
        await this.page.keyboard.type(text);
    }
}

export class Page extends Scope {
    constructor(tab, waitMs) {
        super(null, []);
        this.page = this;
        this.tab = addDeadlines("tab", tab);
        this.waitMs = waitMs;
    }

    until(check, step) {
        return until(check, this.waitMs, step);
    }

    keyboard = {
        press: async (keys) => {
            const pressed = keys.split("+").map((key) => (key === "ControlOrMeta" ? "Control" : key));
            for (const key of pressed) await this.tab.keyDown(key);
            for (const key of pressed.reverse()) await this.tab.keyUp(key);
        },
        type: async (text) => {
            for (const key of text) {
                await this.tab.keyDown(key);
                await this.tab.keyUp(key);
            }
        },
    };

    mouse = { move: (x, y) => this.tab.point(x, y) };

    goto = (url) => this.tab.go(url);
    async reload() {
        await this.evaluate(() => {
            globalThis.isOld = true;
            location.reload();
        });
        // Scripts fail during the navigation.
        await this.until(() => this.evaluate(() => !globalThis.isOld).catch(() => false), "the page reloads");
    }
    evaluate = (run, value) => this.tab.run(`(${run})(${toSource(value)})`);
    waitForFunction = (run, value) => this.page.until(() => this.evaluate(run, value), `${run}`);
    waitForTimeout = (ms) => new Promise((resolve) => setTimeout(resolve, ms));
    screenshot = ({ path }) => this.tab.screenshot(path);
    context = () => ({ close: this.tab.close });
}
