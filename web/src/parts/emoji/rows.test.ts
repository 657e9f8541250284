import { expect, test } from "vitest";
import type { Emoji } from "./list.ts";
import { moved, rowAt, rowsOf } from "./rows.ts";

const some = (count: number) => Array.from({ length: count }, (_, at) => ({ emoji: String(at) }) as Emoji);
const rows = rowsOf(
    [
        { title: "one", emoji: some(5) },
        { title: "none", emoji: [] },
        { title: "two", emoji: some(2) },
    ],
    3,
);

test("sections become rows, empty ones are left out", () => {
    expect(rows.map((row) => ("first" in row ? row.first : row.title))).toEqual(["one", 0, 3, "two", 5]);
    expect(rowAt(rows, 6)).toBe(4);
});

test("arrow keys skip headings and leave the first row for the field", () => {
    const path = [
        "ArrowDown",
        "ArrowRight",
        "ArrowRight",
        "ArrowDown",
        "ArrowDown",
        "ArrowDown",
        "ArrowUp",
        "ArrowUp",
        "ArrowUp",
    ];
    let place = -1;
    expect(path.map((key) => (place = moved(rows, place, key)))).toEqual([0, 1, 2, 4, 6, 6, 4, 1, -1]);
    expect(moved([], -1, "ArrowDown")).toBe(-1);
});
