/**
 * Requests that the first screen does not need. They wait for user input: an idle tab has little use for them, and the
 * delay spreads the load when many clients reconnect.
 */

/** After an input, the person counts as present for this long. */
const PRESENT_MS = 10_000;
/** Without an input, a page that was opened within `NEW_MS` and is on screen waits between one and two times this. */
const WATCHED_MS = 5_000;
const NEW_MS = 30_000;
/** Any other page waits between one and two times this. */
const UNWATCHED_MS = 120_000;

const waiting = new Set<() => unknown>();
let running: Promise<unknown> = Promise.resolve();
let timer: ReturnType<typeof setTimeout> | undefined;
// This module loads after the first screen, and the person may just have signed in or clicked.
let presentAt = navigator.userActivation?.isActive ? performance.now() : -PRESENT_MS;

function run(): Promise<unknown> {
    clearTimeout(timer);
    timer = undefined;
    const tasks = [...waiting];
    waiting.clear();
    if (tasks.length) running = Promise.allSettled([running, ...tasks.map(async (task) => task())]).then(() => {});
    return running;
}

/** Runs a task now if the user is active, or else later. A task that is queued repeatedly runs once. */
export function defer(task: () => unknown): void {
    waiting.add(task);
    const now = performance.now();
    const ms = now < NEW_MS && !document.hidden ? WATCHED_MS : UNWATCHED_MS;
    if (now - presentAt < PRESENT_MS) void run();
    else timer ??= setTimeout(run, ms * (1 + Math.random()));
}

export const deferred = (): Promise<void> => new Promise((resolve) => defer(resolve));

/** Runs the queued tasks now, and resolves when they have settled. */
export function hurry(): Promise<unknown> {
    presentAt = performance.now();
    return run();
}

for (const name of ["pointermove", "pointerdown", "keydown", "wheel"]) {
    addEventListener(name, hurry, { capture: true, passive: true });
}
document.addEventListener("visibilitychange", () => document.hidden || hurry());
