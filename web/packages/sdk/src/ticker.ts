/** The worker behind `backgroundTimers`. It posts a message when a timer fires; a request without `ms` cancels one. */

const running = new Map<number, ReturnType<typeof setTimeout>>();

addEventListener("message", ({ data: { id, ms } }: MessageEvent<{ id: number; ms?: number }>) => {
    clearTimeout(running.get(id));
    running.delete(id);
    if (ms === undefined) return;
    const ring = () => {
        running.delete(id);
        postMessage(id);
    };
    running.set(id, setTimeout(ring, ms));
});

export {};
