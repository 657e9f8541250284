import { afterEach, beforeEach, expect, it, vi } from "vitest";
import { createStore } from "@/lib/store.ts";
import { Throttled } from "./throttled.ts";

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

it("emits twenty times a second, ending with the last value", () => {
    const source = createStore(0);
    const throttled = new Throttled(
        source,
        (next) => next === 555,
        () => 1,
        Date.now,
    );
    let notifications = 0;
    const end = throttled.subscribe(() => notifications++);
    for (let change = 1; change <= 200; change++) {
        source.set(change);
        vi.advanceTimersByTime(10);
    }
    expect(notifications).toBeGreaterThan(30);
    expect(notifications).toBeLessThan(60);
    vi.advanceTimersByTime(100);
    expect(throttled.get()).toBe(200);
    expect(throttled.isBusy.get()).toBe(true);
    vi.advanceTimersByTime(1_000);
    expect(throttled.isBusy.get()).toBe(false);
    source.set(555);
    expect(throttled.get()).toBe(555);
    end();
});
