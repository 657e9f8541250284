/**
 * A WebSocket that reconnects: identify or resume, then sync; heartbeat, requests and their answers.
 *
 * Invariants
 *  - at most one socket is active; frames from an older one are ignored;
 *  - it is ready once `sync` is answered, and pushes that come earlier are handed on after that answer;
 *  - every request ends once: answered, timed out, or `disconnected` when its socket closes;
 *  - waits between attempts are random in 0..min(30 s, 0.5 s * 2^n), so clients do not all reconnect at once.
 *
 * Failure: close codes choose the next step (`afterClose`); only a refused refresh token is final. A dead
 * connection is detected by an unanswered heartbeat; one is sent at once after a timeout or when the page wakes.
 */

import { backoffMs } from "./backoff.ts";
import type { ConnectionOptions, Socket } from "./connection-options.ts";
import { decode, encode } from "./encode.ts";
import { asRefusal, type ErrorBody, Refusal } from "./refusal.ts";
import { plainTimers, type Timer } from "./timers.ts";
import type { AnswerOf, FieldsOf, Op, Push, Synced } from "./types.ts";

/**
 * The wait from starting to connect until the server's `hello`. It is short, since a balancer may have chosen a dead
 * node, and grows with each attempt, since the network may be slow.
 */
const HELLO_MS = 5_000;
const HELLO_MS_MAX = 20_000;
/** The longest wait for `close` after a socket error. */
const ERROR_MS = 500;
/** The longest wait for an answer. The server's own timeout for a slow store is much shorter. */
const RESPONSE_TIMEOUT_MS = 15_000;
/** The longest wait for an answer when the connection may be dead. */
const PROBE_TIMEOUT_MS = 5_000;
/** The server allows 32 requests in flight; some are reserved for heartbeats and a second caller. */
const IN_FLIGHT_MAX = 24;
/** The limit for queued requests. Only a caller stuck in a loop reaches 1,000. */
const QUEUE_MAX = 1_000;
/** A token is renewed on the open socket after this fraction of its lifetime. */
const REAUTH_AT = 0.8;
/** A connection that lasts this long resets the backoff. */
const STEADY_MS = 10_000;
/** `readyState` of a WebSocket from the first close frame on. */
const CLOSING = 2;
const INTENTS = ["messages", "reactions", "members", "typing", "presence", "unread", "sync"] as const;
const HEARTBEAT_MS = 30_000;
const FRAME_BYTES_MAX = 131_072;

interface Request {
    op: Op;
    fields: object;
    resolve(ok: unknown): void;
    reject(refusal: Refusal): void;
    timer?: Timer;
}

type TimerName = "retry" | "hello" | "heart" | "reauth" | "steady";
type Next = { renewToken?: boolean; newSession?: boolean };
type Answer = { re: number; ok?: unknown; error?: ErrorBody };

/** What a close code invalidates: the token, the session, both or neither. */
export function afterClose(code: number): Next {
    // Signed out. A refresh reveals whether another tab has signed in since.
    if (code === 4010) return { renewToken: true, newSession: true };
    if (code === 4004 || code === 4005) return { renewToken: true };
    // 4001 to 4003 are client errors, and 4007 and 4011 mean that the session is gone. Start a new one.
    if ([4001, 4002, 4003, 4007, 4011].includes(code)) return { newSession: true };
    return {};
}

export class Connection {
    private readonly options: Required<ConnectionOptions>;
    private readonly pending = new Map<number, Request>();
    private readonly queue: Request[] = [];
    /** Pushes during the handshake, which ends within `RESPONSE_TIMEOUT_MS`. */
    private readonly early: Push[] = [];
    private socket: Socket | null = null;
    private session: string | null = null;
    /** Set by `connect`, which the constructor calls. */
    private token!: Promise<string>;
    private heartbeatMs = HEARTBEAT_MS;
    private frameBytesMax = FRAME_BYTES_MAX;
    private ready = false;
    private over = false;
    private probing = false;
    private attempt = 0;
    private lastId = 0;
    private refusedTokens = 0;
    private renewToken = false;
    private waitAtLeastMs = 0;
    private readonly running: Record<TimerName, Timer | null> = {
        retry: null,
        hello: null,
        heart: null,
        reauth: null,
        steady: null,
    };

    constructor(options: ConnectionOptions) {
        this.options = {
            device: "web",
            makeSocket: (url) => new WebSocket(url, "hubbub.v1.json") as unknown as Socket,
            random: Math.random,
            timers: plainTimers,
            ...options,
        };
        this.connect();
    }

    get isReady(): boolean {
        return this.ready;
    }

    /** Sends a request on the identified connection; refuses with `disconnected` while there is none. */
    request<O extends Op>(op: O, fields: FieldsOf<O>): Promise<AnswerOf<O>> {
        return this.ready ? this.sendRequest(op, fields) : Promise.reject(Refusal.disconnected());
    }

    /** Requests the changes to the lists. */
    sync(): Promise<Synced> {
        return this.request("sync", this.options.sync());
    }

    /** Reconnects without waiting, or probes a connection that may have died while the page was asleep. */
    wake(): void {
        if (this.running.retry !== null) this.connect();
        else this.probe();
    }

    /** The next handshake starts a new session. */
    forgetSession(): void {
        this.session = null;
    }

    close(): void {
        const last = this.socket;
        this.over = true;
        this.clear("retry");
        this.stopUsing();
        last?.close(1000);
    }

    private connect(): void {
        this.clear("retry");
        if (this.over) return;
        this.options.on.phase("connecting");
        // Runs while the socket is still opening, which saves a second on a slow network.
        this.token = this.options.token(this.renewToken);
        this.token.catch(() => {});
        let mine: Socket;
        try {
            mine = this.options.makeSocket(this.options.url);
        } catch {
            this.lost(0);
            return;
        }
        this.socket = mine;
        this.set("hello", () => this.drop(mine), Math.min(HELLO_MS_MAX, HELLO_MS * (this.attempt || 1)));
        mine.onmessage = ({ data }) => {
            if (mine === this.socket) this.receive(String(data));
        };
        mine.onclose = ({ code }) => mine === this.socket && this.lost(code);
        // `close` normally follows with a code, but Node.js 20 omits it when the server is not listening.
        mine.onerror = () => void this.options.timers.set(() => this.drop(mine), ERROR_MS);
    }

    private receive(text: string): void {
        const frame = decode<Answer | Push>(text);
        if (!frame) {
            // Not a Hubbub node, or a proxy interfered. A new connection may work.
            this.drop(this.socket);
        } else if ("re" in frame) {
            this.answered(frame);
        } else if (frame.ev === "hello") {
            this.clear("hello");
            this.heartbeatMs = frame.heartbeat_ms > 0 ? frame.heartbeat_ms : HEARTBEAT_MS;
            this.frameBytesMax = frame.limits?.frame_bytes || FRAME_BYTES_MAX;
            this.options.on.hello(frame);
            void this.begin(this.socket);
        } else if (frame.ev === "reconnect") {
            this.waitAtLeastMs = frame.after_ms || 0;
        } else if (this.ready) {
            this.options.on.push(frame);
        } else {
            this.early.push(frame);
        }
    }

    private async begin(mine: Socket | null): Promise<void> {
        const { on, random, device } = this.options;
        try {
            const token = await this.token;
            this.renewToken = false;
            if (mine !== this.socket) return;
            const { session } = this;
            const cursors = this.options.cursors();
            // A refused `sync`, as from an older node during an upgrade, ends in another attempt.
            const [resumed, identified, synced] = await Promise.all([
                session ? this.sendRequest("resume", { token, session, cursors }) : null,
                session ? null : this.sendRequest("identify", { token, device, intents: INTENTS }),
                this.sendRequest("sync", this.options.sync()),
            ]);
            if (mine !== this.socket) return;
            this.session = (resumed ?? identified)?.session ?? session;
            this.ready = true;
            this.refusedTokens = 0;
            const steady = () => {
                this.attempt = 0;
            };
            this.set("steady", steady, STEADY_MS);
            this.beat(this.heartbeatMs * random());
            this.scheduleReauth();
            on.phase("ready");
            if (resumed) on.resumed(resumed, synced);
            if (identified) on.identified(identified, synced);
            for (const push of this.early.splice(0)) on.push(push);
        } catch (error) {
            if (mine !== this.socket) return;
            const refusal = asRefusal(error);
            if (refusal.code === "signed_out") return this.end(refusal);
            this.waitAtLeastMs = refusal.retryAfterMs ?? 0;
            this.drop(mine);
        }
    }

    private lost(code: number): void {
        const next = afterClose(code);
        this.stopUsing();
        if (next.newSession) this.session = null;
        if (next.renewToken) {
            this.renewToken = true;
            // If even a fresh token is refused, renewing it again will not help.
            if (++this.refusedTokens > 2) {
                this.end(Refusal.signedOut());
                return;
            }
        }
        const ms = Math.max(this.waitAtLeastMs, backoffMs(this.attempt++, this.options.random));
        this.waitAtLeastMs = 0;
        this.options.on.phase("waiting", ms);
        this.set("retry", () => this.connect(), ms);
    }

    private stopUsing(): void {
        this.socket = null;
        this.ready = false;
        this.probing = false;
        for (const name of ["hello", "heart", "reauth", "steady"] as const) this.clear(name);
        const gone = Refusal.disconnected();
        const unanswered = [...this.pending.values(), ...this.queue];
        this.pending.clear();
        this.queue.length = 0;
        this.early.length = 0;
        for (const { reject, timer } of unanswered) {
            this.options.timers.clear(timer ?? null);
            reject(gone);
        }
    }

    /** Abandons an unresponsive socket without waiting for its close event. */
    private drop(mine: Socket | null): void {
        if (mine !== this.socket) return;
        this.lost(0);
        mine?.close();
    }

    private end(refusal: Refusal): void {
        const last = this.socket;
        this.over = true;
        this.clear("retry");
        this.stopUsing();
        last?.close();
        this.options.on.phase("ended");
        this.options.on.ended(refusal);
    }

    private beat(ms: number): void {
        const next = () => {
            this.heartbeat(RESPONSE_TIMEOUT_MS);
            this.beat(this.heartbeatMs * 0.9);
        };
        this.set("heart", next, ms);
    }

    /** Sends a heartbeat and drops the connection if it is not answered. */
    private probe(): void {
        if (!this.ready || this.probing) return;
        this.probing = true;
        this.heartbeat(PROBE_TIMEOUT_MS);
    }

    /** Bypasses the queue, which never moves on a dead connection. */
    private heartbeat(ms: number): void {
        const mine = this.socket;
        const answered = ({ time }: AnswerOf<"heartbeat">) => {
            if (mine === this.socket) this.probing = false;
            if (time) this.options.on.time?.(time);
        };
        const response = new Promise<AnswerOf<"heartbeat">>((resolve, reject) => {
            this.send({ op: "heartbeat", fields: {}, resolve: resolve as (ok: unknown) => void, reject }, ms);
        });
        response.then(answered, () => this.drop(mine));
    }

    private scheduleReauth(): void {
        const ms = this.options.tokenLeftMs() * REAUTH_AT;
        if (!ms || !Number.isFinite(ms)) return;
        const renew = async () => {
            try {
                await this.sendRequest("reauth", { token: await this.options.token(true) });
                this.scheduleReauth();
            } catch (refusal) {
                if (refusal instanceof Refusal && refusal.code === "signed_out") this.end(refusal);
                // After any other error, the server closes with 4005 when the token expires, and the session is resumed.
            }
        };
        this.set("reauth", () => void renew(), Math.min(ms, 2 ** 31 - 1));
    }

    private sendRequest<O extends Op>(op: O, fields: FieldsOf<O>): Promise<AnswerOf<O>> {
        if (!this.socket) return Promise.reject(Refusal.disconnected());
        if (this.queue.length >= QUEUE_MAX) {
            const message = "Too many requests wait for their turn.";
            return Promise.reject(new Refusal({ code: "busy", message, retryable: true }));
        }
        return new Promise((resolve, reject) => {
            this.queue.push({ op, fields, resolve: resolve as (ok: unknown) => void, reject });
            this.sendNext();
        });
    }

    private sendNext(): void {
        while (this.socket && this.pending.size < IN_FLIGHT_MAX) {
            const request = this.queue.shift();
            if (!request) return;
            this.send(request, RESPONSE_TIMEOUT_MS);
        }
    }

    private send(request: Request, answerMs: number): void {
        this.lastId = (this.lastId + 1) >>> 0;
        const id = this.lastId;
        const frame = encode({ id, op: request.op, ...request.fields });
        // The server would close the connection, on every retry as well.
        if (new TextEncoder().encode(frame).length > this.frameBytesMax) {
            request.reject(new Refusal({ code: "too_large", message: "That is too much to send at once." }));
            return;
        }
        const late = () => {
            this.pending.delete(id);
            request.reject(new Refusal({ code: "timeout", message: "No answer in time.", retryable: true }));
            this.probe();
            this.sendNext();
        };
        request.timer = this.options.timers.set(late, answerMs);
        this.pending.set(id, request);
        try {
            if ((this.socket?.readyState ?? 0) < CLOSING) this.socket?.send(frame);
        } catch {
            // A closing socket cannot send; its close event fails the request.
        }
    }

    private answered({ re, ok, error }: Answer): void {
        const request = this.pending.get(re);
        if (!request) return;
        this.pending.delete(re);
        this.options.timers.clear(request.timer ?? null);
        if (error) request.reject(new Refusal(error));
        else request.resolve(ok ?? {});
        this.sendNext();
    }

    private set(name: TimerName, run: () => void, ms: number): void {
        this.clear(name);
        this.running[name] = this.options.timers.set(run, ms);
    }

    private clear(name: TimerName): void {
        this.options.timers.clear(this.running[name]);
        this.running[name] = null;
    }
}
