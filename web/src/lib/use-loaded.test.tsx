import { createRoot } from "react-dom/client";
import { expect, onTestFinished, test, vi } from "vitest";
import { useLoaded } from "./use-loaded.ts";

test("polling stops when the view closes during a request", async () => {
    vi.useFakeTimers();
    onTestFinished(() => void vi.useRealTimers());
    const answers: (() => void)[] = [];
    const load = () => new Promise<void>((resolve) => answers.push(resolve));
    function Polling() {
        useLoaded("key", load, 1_000);
        return null;
    }
    const root = createRoot(document.body);
    root.render(<Polling />);
    await vi.advanceTimersByTimeAsync(1_500);
    expect(answers).toHaveLength(2);
    root.render(null);
    await vi.advanceTimersByTimeAsync(500);
    for (const answer of answers) answer();
    await vi.advanceTimersByTimeAsync(5_000);
    expect(answers).toHaveLength(2);
});
