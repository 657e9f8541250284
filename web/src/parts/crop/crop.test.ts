import { expect, test } from "vitest";
import { centred, dragged, zoomed } from "./crop.ts";

const WIDE = { width: 600, height: 200 };
const START = centred(WIDE);

test("crop starts as the largest square in the middle", () => {
    expect(START).toEqual({ left: 200, top: 0, side: 200 });
    expect(centred({ width: 100, height: 300 })).toEqual({ left: 0, top: 100, side: 100 });
});

test("dragging stops at the picture's edges", () => {
    expect(dragged(WIDE, START, 0.5, 0.5)).toEqual({ left: 100, top: 0, side: 200 });
    expect(dragged(WIDE, START, -9, -9)).toEqual({ left: 400, top: 0, side: 200 });
});

test("zooming keeps the middle, and has a limit", () => {
    expect(zoomed(WIDE, START, 2)).toEqual({ left: 250, top: 50, side: 100 });
    expect(zoomed(WIDE, START, 99).side).toBe(40);
});

test("zooming out in a corner leaves no gap", () => {
    expect(zoomed(WIDE, { left: 550, top: 150, side: 50 }, 0.1)).toEqual({ left: 400, top: 0, side: 200 });
});
