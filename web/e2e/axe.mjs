/** Checks a page in both themes against the WCAG 2.2 AA rules that can be automated. */

import assert from "node:assert/strict";
import axe from "axe-core";

const RULES = ["wcag2a", "wcag2aa", "wcag21a", "wcag21aa", "wcag22aa", "best-practice"];
/** The only rules whose result depends on the theme. */
const COLOUR_RULES = ["color-contrast", "link-in-text-block"];

/** Fails on any violation. `name` says which screen it was. */
export async function assertAccessible(page, name) {
    assert.deepEqual(await findViolations(page, name), []);
}

/** Checks the open dialog or menu, or else the whole page. Leaves the light theme and reduced motion on. */
export async function findViolations(page, name) {
    if (!(await page.evaluate(() => "axe" in globalThis))) await page.evaluate(axe.source);
    const findings = [];
    for (const [colorScheme, runOnly] of [
        ["dark", { type: "rule", values: COLOUR_RULES }],
        ["light", { type: "tag", values: RULES }],
    ]) {
        await page.emulateMedia({ colorScheme, reducedMotion: "reduce" });
        const found = await page.evaluate(async (rules) => {
            const top = document.querySelector("dialog[open], [popover]:popover-open") ?? document;
            const { violations } = await globalThis.axe.run(top, { runOnly: rules, resultTypes: ["violations"] });
            return violations.map(
                ({ id, nodes }) => `${id} at ${nodes.map((node) => node.target.join(" ")).join(" and ")}`,
            );
        }, runOnly);
        findings.push(...found.map((what) => `${name}, ${colorScheme}: ${what}`));
    }
    return findings;
}
