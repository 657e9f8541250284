/** The options and events of a `Client`. */

import type { ApiOptions } from "./api.ts";
import type { Readable } from "./cell.ts";
import type { Socket } from "./connection-options.ts";
import type { Refusal } from "./refusal.ts";
import type { Storage } from "./storage.ts";
import type { Timers } from "./timers.ts";
import type { Push, RoomId, Timestamp } from "./types.ts";

export interface ClientOptions extends ApiOptions {
    /** This device's name in the session list; at most 64 characters. */
    device?: string;
    makeSocket?: (url: string) => Socket;
    timers?: Timers;
    /** Schedules notifications to watchers of `state`. A page passes `requestAnimationFrame`. */
    schedule?: (flush: () => void) => void;
    /** Persists state across restarts. Without it, the client starts empty. */
    storage?: Storage | "browser" | undefined;
    /** Delays storage access until this resolves, for a page that can render without it. */
    storageAfter?: Promise<unknown>;
    /** Delays background work until this resolves. */
    restAfter?: Promise<unknown>;
    /**
     * Delays requests that the first screen does not need: reply counts and the revalidation of cached rooms. Called at
     * the start and after each connection; it must not reject.
     */
    defer?: () => Promise<unknown>;
}

export interface Drafts {
    of(room: RoomId): Readable<string>;
    set(room: RoomId, text: string): void;
}

export interface ClientEvents {
    /** Every push, after it was applied to `state`. */
    push: Push;
    /** `drafts.set` was called for this room. */
    draft: RoomId;
    /** The user should be notified of a message. */
    notify: Extract<Push, { ev: "notify" }>;
    /** The server was restored from a backup at this time: a seq from before may now name another message. */
    restored: Timestamp;
    /** The session is over: sign in again. */
    ended: Refusal;
}
