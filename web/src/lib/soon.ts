/** Defers parts of the page until a room's messages are readable, so that they do not delay the messages. */

import { lazy } from "react";
import { load } from "./storage.ts";

/** Deferred parts load after this time even if no room appears, as on the sign-in page. */
const WAIT_MS_MAX = 4_000;

const isAwaited = () => location.pathname.startsWith("/rooms/") || !load("session", { signedIn: false }).signedIn;

/** Resolves `isReadable`. */
export let mayLoadMore = () => {};
/** Resolves when messages are on screen, or at once on a signed-in page without a room. */
export const isReadable = new Promise<void>((resolve) => {
    mayLoadMore = resolve;
    setTimeout(resolve, isAwaited() ? WAIT_MS_MAX : 0);
});

/** Call when the messages are rendered. They are measured in the next frame, and visible in the one after. */
export function roomIsReadable(): void {
    requestAnimationFrame(() => requestAnimationFrame(() => setTimeout(mayLoadMore)));
}

let lastTurn: Promise<unknown> = isReadable;

/** Resolves in a separate task, after all earlier callers. */
function nextTurn(): Promise<unknown> {
    lastTurn = lastTurn.then(
        () =>
            new Promise((resolve) => {
                // Timers would be throttled in a hidden tab.
                const { port1, port2 } = new MessageChannel();
                port1.onmessage = resolve;
                port2.postMessage(0);
            }),
    );
    return lastTurn;
}

/**
 * Like `lazy`, but waits until the room is readable. tools/chunks.ts puts these modules into one chunk. Each view
 * renders in its own task, to keep slow devices responsive.
 */
export const soon: typeof lazy = (load) => lazy(() => isReadable.then(load).finally(nextTurn));
