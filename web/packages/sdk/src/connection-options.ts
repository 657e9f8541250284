/** What a `Connection` needs from its owner, and what it reports back. */

import type { Refusal } from "./refusal.ts";
import type { Timers } from "./timers.ts";
import type { FieldsOf, Hello, Identified, Push, Resumed, RoomId, Seq, Synced, Timestamp } from "./types.ts";

export type Phase = "connecting" | "ready" | "waiting" | "ended";

/** Anything with the shape of a browser's `WebSocket`. */
export interface Socket {
    onmessage: ((event: { data: unknown }) => void) | null;
    onclose: ((event: { code: number }) => void) | null;
    onerror?: ((event: unknown) => void) | null;
    readonly readyState?: number;
    send(text: string): void;
    close(code?: number): void;
}

export interface ConnectionEvents {
    phase(phase: Phase, retryInMs?: number): void;
    hello(hello: Hello): void;
    /** The server's time, with each heartbeat. */
    time?(time: Timestamp): void;
    identified(answer: Identified, synced: Synced): void;
    resumed(answer: Resumed, synced: Synced): void;
    push(push: Push): void;
    /** The session is over: sign in again. */
    ended(refusal: Refusal): void;
}

export interface ConnectionOptions {
    url: string;
    token(renew: boolean): Promise<string>;
    tokenLeftMs(): number;
    /** The last handled seq of each room in `live` mode. */
    cursors(): Record<RoomId, Seq>;
    /** The fields of a `sync` request. */
    sync(): FieldsOf<"sync">;
    on: ConnectionEvents;
    device?: string;
    makeSocket?: (url: string) => Socket;
    random?: () => number;
    timers?: Timers;
}
