/** Appends the lines that pages have run to $HUBBUB_WEB_COVERAGE, as lcov. The build must be instrumented. */

import { appendFileSync } from "node:fs";

const report = process.env.HUBBUB_WEB_COVERAGE;

/** Runs in the page. It reports continually, since a journey may close the page at any moment. */
function reportNewLines() {
    const pending = new Map();
    setInterval(() => {
        let records = "";
        for (const { path, s: counts, statementMap } of Object.values(globalThis.__coverage__ ?? {})) {
            if (!pending.has(path)) pending.set(path, new Set(Object.keys(counts)));
            let lines = "";
            for (const id of pending.get(path)) {
                if (counts[id] && pending.get(path).delete(id)) lines += `DA:${statementMap[id].start.line},1\n`;
            }
            if (lines) records += `SF:${path}\n${lines}end_of_record\n`;
        }
        if (records) globalThis.recordCoverage(records);
    }, 200);
}

export async function collectCoverage(context) {
    if (!report) return;
    await context.exposeFunction("recordCoverage", (records) => appendFileSync(report, records));
    await context.addInitScript(reportNewLines);
}
