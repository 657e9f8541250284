import { createRoot } from "react-dom/client";
import { expect, test, vi } from "vitest";
import { LiveText } from "./live-text.ts";

test("relative time updates, and its timer stops on unmount", async () => {
    vi.useFakeTimers({ now: 0 });
    const root = createRoot(document.body);
    root.render(<LiveText words={() => `${Math.floor(Date.now() / 60_000)} minutes`} />);
    await vi.advanceTimersByTimeAsync(121_000);
    expect(document.body.textContent).toBe("2 minutes");
    root.render(null);
    await vi.advanceTimersByTimeAsync(1_000);
    expect(vi.getTimerCount()).toBe(0);
    vi.useRealTimers();
});
