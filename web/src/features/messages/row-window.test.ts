import { beforeEach, expect, it, vi } from "vitest";
import { AutoScroll } from "./auto-scroll.ts";
import type { Entry } from "./entries.ts";
import { RowWindow } from "./row-window.ts";

/** Actual heights differ from the estimates. */
const heightOf = (seq: number) => 24 + ((seq * 37) % 90);
const SCREEN_PX = 600;

let entries: Entry[];
let autoScroll: AutoScroll;
let rows: RowWindow;
let scroller: HTMLElement;
let box: HTMLElement;
/** Each rendered row's offset from the first, and their total height. */
let layout: { tops: Map<Element, number>; height: number };

const fixed = (element: HTMLElement, name: string, descriptor: PropertyDescriptor) =>
    Object.defineProperty(element, name, { configurable: true, ...descriptor });
const padding = () => (box.style.paddingBlock.match(/[\d.]+/g) ?? [0, 0]).map(Number) as [number, number];
const full = () => padding()[0] + layout.height + padding()[1];

/** Lays out the requested rows vertically, as a browser would. */
function draw() {
    const part = rows.partOf(entries);
    const known = new Map([...box.children].map((row) => [row.id, row]));
    const drawn = entries.slice(...part).map(({ seq }) => known.get(String(seq)) ?? rowOf(Number(seq)));
    box.replaceChildren(...drawn);
    layout = { tops: new Map(), height: 0 };
    for (const row of drawn) {
        layout.tops.set(row, layout.height);
        layout.height += heightOf(Number(row.id));
    }
    rows.drawn(entries, part);
}

function rowOf(seq: number): Element {
    const row = Object.assign(document.createElement("div"), { id: String(seq) });
    row.getBoundingClientRect = () => {
        const top = layout.tops.get(row) ?? layout.height;
        return new DOMRect(0, padding()[0] + top - scroller.scrollTop, 100, heightOf(seq));
    };
    return row;
}

const rowsFrom = (from: number, to: number) =>
    Array.from({ length: to - from }, (_, at) => ({ seq: from + at, by: "ana", text: "Good morning!" }) as Entry);

/** The offsets of the visible rows. */
function onScreen(): Map<string, number> {
    const tops = [...box.children].map((row) => [row.id, row.getBoundingClientRect().top] as const);
    return new Map(tops.filter(([id, top]) => top + heightOf(Number(id)) > 0 && top < SCREEN_PX));
}

function expectCovered() {
    const [first = 0] = onScreen().values();
    const px = [...onScreen().keys()].reduce((all, id) => all + heightOf(Number(id)), first);
    expect(first).toBeLessThanOrEqual(0);
    expect(px).toBeGreaterThanOrEqual(SCREEN_PX);
}

function scrollBy(px: number) {
    scroller.scrollTop += px;
    rows.scrolled();
}

beforeEach(() => {
    layout = { tops: new Map(), height: 0 };
    entries = rowsFrom(1_000, 1_500);
    scroller = document.createElement("div");
    box = document.createElement("div");
    scroller.append(box);
    document.body.replaceChildren(scroller);
    let scrolled = 0;
    fixed(box, "style", { value: { paddingBlock: "" } });
    fixed(scroller, "clientHeight", { value: SCREEN_PX });
    fixed(scroller, "scrollHeight", { get: full });
    fixed(scroller, "scrollTop", {
        get: () => Math.min(scrolled, full() - SCREEN_PX),
        set: (to: number) => {
            scrolled = Math.max(0, Math.min(to, full() - SCREEN_PX));
        },
    });
    autoScroll = new AutoScroll(() => scroller, true);
    rows = new RowWindow(autoScroll);
    rows.attach(box, draw);
    draw();
});

it("renders one screen first, and more after the paint", () => {
    expectCovered();
    expect(onScreen().has("1499")).toBe(true);
    expect(box.children.length).toBeLessThan(35);
    rows.seen();
    expect(box.children.length).toBeGreaterThan(onScreen().size + 8);
});

it("visible rows do not shift during scrolling", () => {
    rows.seen();
    autoScroll.release();
    for (const px of [...Array(120).fill(-150), ...Array(60).fill(170)]) {
        const before = onScreen();
        scrollBy(px);
        expectCovered();
        for (const [id, top] of onScreen()) if (before.has(id)) expect(top).toBeCloseTo(Number(before.get(id)) - px);
        expect(box.children.length).toBeLessThan(160);
    }
});

it("rows are clickable during auto-scroll and soon after user scroll", () => {
    vi.useFakeTimers();
    const isPressed = () => box.style.pointerEvents !== "none";
    entries = rowsFrom(1_000, 1_501);
    draw();
    rows.scrolled();
    expect(isPressed()).toBe(true);
    autoScroll.release();
    scrollBy(-50);
    expect(isPressed()).toBe(false);
    vi.advanceTimersByTime(200);
    expect(isPressed()).toBe(true);
    vi.useRealTimers();
});

it("prepending older messages does not shift visible rows", () => {
    autoScroll.release();
    scrollBy(-100_000);
    expect(onScreen().has("1000")).toBe(true);
    const before = onScreen();
    entries = [...rowsFrom(950, 1_000), ...entries];
    draw();
    expect(onScreen().get("1000")).toBeCloseTo(Number(before.get("1000")));
});

it("stays at the end of a busy room with few rows", () => {
    for (let last = 1_500; last < 3_000; last += 7) {
        entries = rowsFrom(last - 500, last);
        draw();
        expect(onScreen().has(String(last - 1))).toBe(true);
        expectCovered();
        expect(box.children.length).toBeLessThan(100);
    }
});

it("scrolls to an unrendered row", () => {
    rows.jump(40, "center");
    expect(onScreen().get("1040")).toBeGreaterThan(SCREEN_PX * 0.3);
    expect(onScreen().get("1040")).toBeLessThan(SCREEN_PX * 0.6);
    expectCovered();
    expect(autoScroll.isFollowing.get()).toBe(false);
});
