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

it("follows the end however fast it grows", () => {
    for (let message = 0; message < 50; message++) grow(400);
    expect(list.scrollTop).toBeGreaterThanOrEqual(list.scrollHeight - list.clientHeight);
});

it("lets go when the reader goes up, and not because rows got smaller", () => {
    (list as { scrollHeight: number }).scrollHeight = 950;
    list.scrollTop = 840;
    autoScroll.scrolled();
    expect(autoScroll.isFollowing.get()).toBe(true);
    autoScroll.release();
    const { scrollTop } = list;
    grow(400);
    expect(list.scrollTop).toBe(scrollTop);
});

it("lets go when the browser goes to what it found further up", () => {
    list.scrollTop = 500;
    autoScroll.scrolled();
    expect(autoScroll.isFollowing.get()).toBe(false);
});

it("takes up again when the reader comes down to the end", () => {
    autoScroll.release();
    list.scrollTop = 890;
    autoScroll.scrolled();
    expect(autoScroll.isFollowing.get()).toBe(false);
    list.scrollTop = 898;
    autoScroll.scrolled();
    expect(autoScroll.isFollowing.get()).toBe(true);
});

it("does not follow the end of a window that ends before the room", () => {
    autoScroll.release();
    autoScroll.moreAfter = true;
    autoScroll.scrolled();
    expect(autoScroll.isFollowing.get()).toBe(false);
});

it("moves nothing under a pressed mouse", () => {
    autoScroll.press(true);
    grow(400);
    expect(list.scrollTop).toBe(900);
    autoScroll.press(false);
    expect(list.scrollTop).toBeGreaterThan(1_200);
});
