/** A manual clock and a scripted socket. */

import type { Socket } from "../src/connection-options.ts";
import type { Timers } from "../src/timers.ts";

export class ManualTimers implements Timers {
    now = 1_000_000;
    private readonly due = new Map<number, { run: () => void; at: number }>();
    private lastId = 0;

    set = (run: () => void, ms: number): number => {
        this.due.set(++this.lastId, { run, at: this.now + ms });
        return this.lastId;
    };

    clear = (id: unknown): void => void this.due.delete(id as number);

    /** Advances time by `ms`, firing due timers in order. */
    async pass(ms: number): Promise<void> {
        const end = this.now + ms;
        for (;;) {
            await settled();
            const [id, next] = [...this.due].sort(([, a], [, b]) => a.at - b.at)[0] ?? [];
            if (id === undefined || !next || next.at > end) break;
            this.due.delete(id);
            this.now = Math.max(this.now, next.at);
            next.run();
        }
        this.now = end;
    }

    /** Simulates a suspended device: time advances, but no timer fires. */
    sleep(ms: number): void {
        this.now += ms;
    }
}

/** Flushes pending promises. */
export async function settled(): Promise<void> {
    for (let turn = 0; turn < 30; turn++) await Promise.resolve();
}

export interface Frame {
    id: number;
    op: string;
    [field: string]: unknown;
}

export class FakeSocket implements Socket {
    onmessage: Socket["onmessage"] = null;
    onclose: Socket["onclose"] = null;
    readyState = 1;
    readonly sent: Frame[] = [];
    closed = false;
    answer: ((frame: Frame) => unknown) | null = null;

    send(text: string): void {
        const frame: Frame = JSON.parse(text);
        this.sent.push(frame);
        const ok = this.answer?.(frame);
        if (ok !== undefined) queueMicrotask(() => this.say({ re: frame.id, ...(ok as object) }));
    }

    close(): void {
        this.closed = true;
    }

    say(frame: unknown): void {
        this.onmessage?.({ data: typeof frame === "string" ? frame : JSON.stringify(frame) });
    }

    lose(code: number): void {
        this.onclose?.({ code });
    }

    ops(): string[] {
        return this.sent.map(({ op }) => op);
    }
}

/** A community's full list in the format of `sync`, with a badge for each room. */
export function wholeList(details: { id: string }, rooms: readonly FakeRoom[], more: object = {}) {
    const badges = rooms.map(({ id, head = 0, read = head, mentions = 0 }) => [id, [head, read, mentions]]);
    const listed = rooms.map((room) => ({ kind: "text", permissions: "3", ...room }));
    const list = { community: details.id, cursor: "C", whole: true, member_count: 2, details, rooms: listed, ...more };
    return { lists: [list], badges: Object.fromEntries(badges) };
}

interface FakeRoom {
    id?: string;
    name?: string;
    head?: number;
    read?: number;
    mentions?: number;
}

export const HELLO = {
    ev: "hello",
    protocol: 1,
    node: "n1",
    version: "0.1.0",
    time: "2026-11-22T12:00:00.000Z",
    heartbeat_ms: 30_000,
    limits: { frame_bytes: 131_072, text_chars: 8_000, in_flight: 32, subscriptions: 16_384 },
};
