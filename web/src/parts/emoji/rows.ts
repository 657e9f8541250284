/** The picker's content as rows, so that only those in view are drawn. */

import type { Emoji } from "./list.ts";

export interface Section {
    readonly title: string;
    readonly emoji: readonly Emoji[];
}

export type Row =
    | { readonly title: string }
    /** `first` is the index of the row's first emoji among all that are shown. */
    | { readonly first: number; readonly emoji: readonly Emoji[] };

export function rowsOf(sections: readonly Section[], columns: number): Row[] {
    const rows: Row[] = [];
    let first = 0;
    for (const { title, emoji } of sections) {
        if (!emoji.length) continue;
        rows.push({ title });
        for (let at = 0; at < emoji.length; at += columns) {
            rows.push({ first: first + at, emoji: emoji.slice(at, at + columns) });
        }
        first += emoji.length;
    }
    return rows;
}

/** The row that holds the emoji `place`. */
export const rowAt = (rows: readonly Row[], place: number): number =>
    rows.findIndex((row) => "first" in row && place >= row.first && place < row.first + row.emoji.length);

/** The index after an arrow key; -1 is the search field. */
export function moved(rows: readonly Row[], place: number, key: string): number {
    const lines = rows.filter((row) => "first" in row);
    const last = lines.at(-1);
    if (!last) return -1;
    const total = last.first + last.emoji.length;
    if (key === "ArrowRight") return Math.min(place + 1, total - 1);
    if (key === "ArrowLeft") return Math.max(place - 1, -1);
    const at = lines.findIndex((line) => place >= line.first && place < line.first + line.emoji.length);
    const next = lines[at + (key === "ArrowDown" ? 1 : -1)];
    if (!next) return key === "ArrowDown" ? Math.max(place, 0) : -1;
    const column = at < 0 ? 0 : place - (lines[at]?.first ?? 0);
    return next.first + Math.min(column, next.emoji.length - 1);
}
