import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { backgroundTimers, type Ticker } from "../src/background-timers.ts";

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

/** Timers backed by a fake worker that has already started. */
function begun() {
    const sent: { id: number; ms?: number }[] = [];
    const ticker: Ticker = { postMessage: (message) => void sent.push(message), onmessage: null, onerror: null };
    const timers = backgroundTimers(() => ticker);
    vi.advanceTimersByTime(5_000);
    const rung: string[] = [];
    const set = (name: string, ms: number) => timers.set(() => void rung.push(name), ms) as number;
    const ring = (id: number) => ticker.onmessage?.({ data: id } as MessageEvent<number>);
    return { sent, ticker, timers, rung, set, ring };
}

test("timers run in the worker, not on the page", () => {
    const { sent, timers, rung, set, ring } = begun();
    const [first, second] = [set("first", 30_000), set("second", 10)];
    timers.clear(second);
    expect(sent).toEqual([{ id: first, ms: 30_000 }, { id: second, ms: 10 }, { id: second }]);
    expect(vi.getTimerCount()).toBe(0);
    for (const id of [first, second, first]) ring(id);
    expect(rung).toEqual(["first"]);
});

test("page timers take over when the worker dies", () => {
    const { ticker, rung, set } = begun();
    set("beat", 30_000);
    vi.advanceTimersByTime(20_000);
    ticker.onerror?.({} as ErrorEvent);
    set("later", 5);
    vi.advanceTimersByTime(9_999);
    expect(rung).toEqual(["later"]);
    vi.advanceTimersByTime(1);
    expect(rung).toEqual(["later", "beat"]);
});

test("page timers are used without worker support", () => {
    const timers = backgroundTimers(() => {
        throw new ReferenceError("Worker is not defined");
    });
    vi.advanceTimersByTime(5_000);
    const rung = vi.fn();
    timers.set(rung, 5);
    vi.advanceTimersByTime(5);
    expect(rung).toHaveBeenCalledOnce();
});
