import { afterEach, beforeEach, expect, test, vi } from "vitest";

beforeEach(() => {
    vi.useFakeTimers();
    vi.resetModules();
});
afterEach(() => vi.useRealTimers());

test("task waits for user input and runs once", async () => {
    const { defer } = await import("./deferred.ts");
    const task = vi.fn();
    defer(task);
    defer(task);
    vi.advanceTimersByTime(4_000);
    expect(task).not.toHaveBeenCalled();
    dispatchEvent(new Event("keydown"));
    expect(task).toHaveBeenCalledOnce();
    defer(task);
    expect(task).toHaveBeenCalledTimes(2);
});

test.each([
    ["a new page", 0, 10_000],
    ["a page that has reconnected", 60_000, 240_000],
])("%s runs its tasks without user input", async (_, age, ms) => {
    const { defer } = await import("./deferred.ts");
    const task = vi.fn();
    vi.advanceTimersByTime(age);
    defer(task);
    vi.advanceTimersByTime(ms / 2 - 1);
    expect(task).not.toHaveBeenCalled();
    vi.advanceTimersByTime(ms / 2 + 1);
    expect(task).toHaveBeenCalledOnce();
});

test("`hurry` awaits all tasks, even if one fails", async () => {
    const { defer, hurry } = await import("./deferred.ts");
    const done = vi.fn();
    defer(() => Promise.reject(new Error("offline")));
    defer(() => new Promise((resolve) => setTimeout(resolve, 100)));
    void hurry().then(done);
    await vi.advanceTimersByTimeAsync(99);
    expect(done).not.toHaveBeenCalled();
    await vi.advanceTimersByTimeAsync(1);
    expect(done).toHaveBeenCalled();
});
