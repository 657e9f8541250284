/** Tables are edited as Markdown source; a grid editor would be too much for a composer. */

import { Fragment, type Schema } from "prosemirror-model";
import type { Align } from "@/parts/markdown/tree.ts";

const LINES: Record<NonNullable<Align> | "none", string> = { start: ":--", center: ":-:", end: "--:", none: "---" };

/** A table from its rows as they were written, and how its columns are aligned. */
export const tableOf = ([head = "", ...body]: readonly string[], align: readonly Align[]): string =>
    [head, `|${align.map((side) => LINES[side ?? "none"]).join("|")}|`, ...body].join("\n");

const MARKS = /[\\`*_~|[\]<]/g;

/** Converts the text of a pasted HTML table. */
export function tableFrom(table: HTMLTableElement, schema: Schema): Fragment {
    const rows = [...table.rows].map((row) =>
        [...row.cells].map((cell) => (cell.textContent ?? "").trim().replace(/\s+/g, " ").replace(MARKS, "\\$&")),
    );
    const columns = Math.max(0, ...rows.map((row) => row.length));
    if (!columns) return Fragment.empty;
    const lines = rows.map((row) => `| ${Array.from({ length: columns }, (_, at) => row[at] ?? "").join(" | ")} |`);
    return Fragment.from(schema.text(tableOf(lines, Array(columns).fill(null))));
}
