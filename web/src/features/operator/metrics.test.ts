import type { NodeStanding, Nodes } from "@hubbub/sdk";
import { expect, test } from "vitest";
import { coresBetween, niceTop, percentOf, rateBetween, spanOf } from "./metrics.ts";

const node = (node: number, second: number, appended: number, delivered: number, cpu_ms = 0): NodeStanding =>
    ({ node, at: new Date(second * 1_000).toISOString(), appended, delivered, cpu_ms }) as NodeStanding;
const nodes = (...items: NodeStanding[]): Nodes => ({ items, next: null, silent: [] });

test("rates are summed over nodes, each on its own clock", () => {
    const before = nodes(node(1, 10, 100, 1_000), node(2, 50, 0, 0));
    const now = nodes(node(1, 12, 120, 1_400), node(2, 54, 40, 80), node(3, 9, 5_000, 5_000));
    expect(rateBetween(before, now)).toEqual({ at: 54_000, events: 20, deliveries: 220 });
});

test("restarted node reports no stale rate", () => {
    expect(rateBetween(nodes(node(1, 10, 100, 100)), nodes(node(1, 12, 3, 3)))).toBeNull();
});

test("busy time is a fraction of elapsed time", () => {
    const [before, now] = [nodes(node(1, 10, 0, 0, 1_000)), nodes(node(1, 12, 0, 0, 4_000))];
    expect(coresBetween(before, now, 1)).toBe(1.5);
    expect(coresBetween(undefined, now, 1)).toBeNull();
});

test("axis ends at a round number", () => {
    expect([0, 0.4, 1.2, 3, 50, 51, 1_806].map(niceTop)).toEqual([1, 1, 2, 5, 50, 100, 2_000]);
});

test("duration is formatted in its largest unit", () => {
    const minute = 60_000;
    expect([20_000, minute, 119 * minute, 25 * 60 * minute, 14 * 24 * 60 * minute].map(spanOf)).toEqual([
        "20 seconds",
        "1 minute",
        "1 hour",
        "1 day",
        "14 days",
    ]);
});

test("small value is not formatted as zero", () => {
    expect([0, 0.000_1, 0.001, 0.25].map(percentOf)).toEqual(["0%", "< 0.1%", "0.1%", "25%"]);
});
