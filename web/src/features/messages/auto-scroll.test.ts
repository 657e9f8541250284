import { beforeEach, expect, it } from "vitest";
import { AutoScroll, type Scrolled } from "./auto-scroll.ts";

let list: Scrolled;
let autoScroll: AutoScroll;

beforeEach(() => {
    list = { scrollTop: 900, scrollHeight: 1_000, clientHeight: 100 };
    autoScroll = new AutoScroll(() => list, true);
    autoScroll.scrolled();
});

const grow = (by: number) => {
    (list as { scrollHeight: number }).scrollHeight += by;
    autoScroll.stay();
};

it("follows the end at any growth rate", () => {
    for (let message = 0; message < 50; message++) grow(400);
    expect(list.scrollTop).toBeGreaterThanOrEqual(list.scrollHeight - list.clientHeight);
});

it("stops following on scroll up, but not when rows shrink", () => {
    (list as { scrollHeight: number }).scrollHeight = 950;
    list.scrollTop = 840;
    autoScroll.scrolled();
    expect(autoScroll.isFollowing.get()).toBe(true);
    autoScroll.release();
    const { scrollTop } = list;
    grow(400);
    expect(list.scrollTop).toBe(scrollTop);
});

it("stops following when find-in-page scrolls up", () => {
    list.scrollTop = 500;
    autoScroll.scrolled();
    expect(autoScroll.isFollowing.get()).toBe(false);
});

it("resumes following on scroll to the end", () => {
    autoScroll.release();
    list.scrollTop = 890;
    autoScroll.scrolled();
    expect(autoScroll.isFollowing.get()).toBe(false);
    list.scrollTop = 898;
    autoScroll.scrolled();
    expect(autoScroll.isFollowing.get()).toBe(true);
});

it("does not follow while newer messages are unloaded", () => {
    autoScroll.release();
    autoScroll.moreAfter = true;
    autoScroll.scrolled();
    expect(autoScroll.isFollowing.get()).toBe(false);
});

it("does not scroll while the mouse is pressed", () => {
    autoScroll.press(true);
    grow(400);
    expect(list.scrollTop).toBe(900);
    autoScroll.press(false);
    expect(list.scrollTop).toBeGreaterThan(1_200);
});
