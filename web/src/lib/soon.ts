/** Parts of the page that wait until the messages of a room can be read: loaded at once, they would keep them waiting. */

import { lazy } from "react";
import { load } from "./storage.ts";

/** A room that is not there by then may not come at all, and who has not signed in by then may want a hint. */
const WAIT_MS_MAX = 4_000;

const isAwaited = () => location.pathname.startsWith("/rooms/") || !load("session", { signedIn: false }).signedIn;

/** Ends the wait. */
export let mayLoadMore = () => {};
/** Settled when messages are on screen, or where none are to be. */
export const isReadable = new Promise<void>((resolve) => {
    mayLoadMore = resolve;
    setTimeout(resolve, isAwaited() ? WAIT_MS_MAX : 0);
});

/** To be called when the messages are drawn. They are measured in the next frame, and seen in the one after. */
export function roomIsReadable(): void {
    requestAnimationFrame(() => requestAnimationFrame(() => setTimeout(mayLoadMore)));
}

let lastTurn: Promise<unknown> = isReadable;

/** Settles in a task of its own, after those that asked before. */
function nextTurn(): Promise<unknown> {
    lastTurn = lastTurn.then(
        () =>
            new Promise((resolve) => {
                // Not a timer: those are slowed down in tabs that are hidden.
                const { port1, port2 } = new MessageChannel();
                port1.onmessage = resolve;
                port2.postMessage(0);
            }),
    );
    return lastTurn;
}

/**
 * Like `lazy`. Its modules come in one file, which tools/chunks.ts makes. Each part is drawn in a task of its own: all in
 * one would keep a slow device from answering keys and taps.
 */
export const soon: typeof lazy = (load) => lazy(() => isReadable.then(load).finally(nextTurn));
