/** What a `Client` is given, and what it tells. */

import type { ApiOptions } from "./api.ts";
import type { Readable } from "./cell.ts";
import type { Socket } from "./connection-options.ts";
import type { Refusal } from "./refusal.ts";
import type { Storage } from "./storage.ts";
import type { Timers } from "./timers.ts";
import type { Push, RoomId, Timestamp } from "./types.ts";

export interface ClientOptions extends ApiOptions {
    /** What the list of sessions calls this one; at most 64 characters. */
    device?: string;
    makeSocket?: (url: string) => Socket;
    timers?: Timers;
    /** When watchers of `state` are told: a page passes `requestAnimationFrame`. */
    schedule?: (flush: () => void) => void;
    /** Where things are kept for the next start. Without one, the client begins empty. */
    storage?: Storage | "browser" | undefined;
    /** Until then the storage is left alone, for a page that has something to show without it. */
    storageAfter?: Promise<unknown>;
    /** Work that nobody waits for starts after it. */
    restAfter?: Promise<unknown>;
    /**
     * Requests that the first screen does not need wait for its result: the counts of replies, and the comparison
     * of stored rooms. Asked at the start and after each connection; it must not reject.
     */
    defer?: () => Promise<unknown>;
}

export interface Drafts {
    of(room: RoomId): Readable<string>;
    set(room: RoomId, text: string): void;
}

export interface ClientEvents {
    /** Every push, after `state` has it. */
    push: Push;
    /** `drafts.set` was called for this room. */
    draft: RoomId;
    /** A message wants the person's attention. */
    notify: Extract<Push, { ev: "notify" }>;
    /** The server was restored from a backup at this time: a seq from before may now name another message. */
    restored: Timestamp;
    /** The session is over: sign in again. */
    ended: Refusal;
}
