import { expect, test } from "vitest";
import { clockOf, resample, waveformOf } from "./waveform.ts";

test("recording of any length has 64 bars, scaled to the loudest", () => {
    const halves = (count: number, one: number, other: number) => [one, other].flatMap((it) => Array(count).fill(it));
    for (const count of [1, 7_500]) expect(waveformOf(halves(count, 0.1, 0.5))).toEqual(halves(32, 51, 255));
});

test("silence stays flat, and a missing waveform is drawn as silence", () => {
    expect(Math.max(...waveformOf([0.001]))).toBe(5);
    expect(resample([], 3)).toEqual([0, 0, 0]);
});

test("times are minutes and seconds", () => {
    expect([0, 59.9, 65, 1_200].map(clockOf)).toEqual(["0:00", "0:59", "1:05", "20:00"]);
});
