/**
 * The REST client: one signed-in person, their access token, and `call`.
 *
 * In a browser the refresh token is an `HttpOnly` cookie that no script can read; elsewhere it is kept in `refreshToken`.
 *
 * Invariants
 *  - at most one refresh runs at a time, across all tabs if the browser supports locks;
 *  - a token is returned only if it stays valid for at least `TOKEN_LEFT_MS_MIN`.
 */

import { withRetries } from "./backoff.ts";
import { encode } from "./encode.ts";
import { newKey } from "./key.ts";
import { Refusal } from "./refusal.ts";
import { plainTimers } from "./timers.ts";
import type { InvitePreview, Page, SignedIn } from "./types.ts";

/** The error codes for a refresh token that is no longer valid. */
const SESSION_ENDED_CODES = ["unauthorized", "forbidden", "bad_request"];
/** Requests that are safe to repeat. */
const REPEATABLE = ["GET", "PUT", "DELETE"];
/** A token that expires within this time is renewed first. No request takes longer. */
const TOKEN_LEFT_MS_MIN = 30_000;
const RENEWAL = "hubbub.renewal";
const RESPONSE_TIMEOUT_MS = 30_000;
/** A tab that takes longer than this to renew the session has been suspended. */
const LOCK_TIMEOUT_MS = 35_000;

export interface ApiOptions {
    /** The node's address, such as `https://chat.example.org`. Defaults to the page's origin. */
    url?: string;
    fetch?: typeof fetch;
    /** Whether the refresh token is a cookie. If the browser blocks cookies, the session ends with the page. */
    cookies?: boolean;
    locks?: LockManager | undefined;
    now?: () => number;
}

export interface CallOptions {
    headers?: Record<string, string>;
    signal?: AbortSignal;
    /** Lets the request finish even if the page is closed. */
    keepalive?: boolean;
}

export class Api {
    readonly url: string;
    private readonly fetch: typeof fetch;
    private cookies: boolean;
    readonly locks: LockManager | undefined;
    private readonly now: () => number;
    private accessToken: string | null = null;
    private expiresAt = 0;
    private refreshing: Promise<void> | null = null;
    /** The idempotency key of an unanswered renewal. The server replays its response for the same key. */
    private renewalKey = "";
    /** The refresh token, when cookies are not used. Store it to stay signed in after a restart. */
    refreshToken: string | null = null;

    constructor(options: ApiOptions = {}) {
        const inBrowser = typeof document !== "undefined";
        this.url = options.url ?? "";
        this.fetch = options.fetch ?? globalThis.fetch.bind(globalThis);
        this.cookies = options.cookies ?? inBrowser;
        this.locks = "locks" in options ? options.locks : globalThis.navigator?.locks;
        this.now = options.now ?? Date.now;
    }

    signIn(body: { name: string; password: string; totp?: string }): Promise<SignedIn> {
        return this.enter("/v1/auth/login", body);
    }

    register(body: {
        name: string;
        password: string;
        display?: string;
        email?: string;
        invite?: string;
    }): Promise<SignedIn> {
        return this.enter("/v1/auth/register", body);
    }

    setUp(body: { token: string; name: string; password: string; display?: string }): Promise<SignedIn> {
        return this.enter("/v1/setup", body);
    }

    replacePassword(body: { name: string; password: string; new_password: string; totp?: string }): Promise<SignedIn> {
        return this.enter("/v1/auth/password", body);
    }

    /** Uses a token for a program (`hubbub token`) instead of signing in. */
    useToken(accessToken: string, expiresAt = Number.POSITIVE_INFINITY): void {
        this.accessToken = accessToken;
        this.expiresAt = expiresAt;
    }

    /** Ends the session locally, and on the server if it can be reached. Returns whether it could. */
    async signOut(): Promise<boolean> {
        const isOver = await this.call("POST", "/v1/auth/logout").then(
            () => true,
            (refusal: Refusal) => refusal.code === "signed_out",
        );
        this.forget();
        return isOver;
    }

    /** An invite's community, for people who are not signed in yet. */
    previewInvite(code: string): Promise<InvitePreview> {
        return this.request("GET", `/v1/invites/${encodeURIComponent(code)}`);
    }

    /** A usable access token; `renew` forces a new one even if the old one has not expired. */
    async token(renew = false): Promise<string> {
        if (renew || !this.accessToken || this.expiresAt - this.now() < TOKEN_LEFT_MS_MIN) await this.refresh();
        if (!this.accessToken) throw Refusal.signedOut();
        return this.accessToken;
    }

    /** Milliseconds until the access token expires; 0 when there is none. */
    tokenLeftMs(): number {
        return Math.max(0, this.expiresAt - this.now());
    }

    /** One call as the signed-in person. Idempotent calls are repeated after a temporary refusal. */
    call<T>(method: string, path: string, body?: unknown, options: CallOptions = {}): Promise<T> {
        const once = () => this.callOnce<T>(method, path, body, options);
        return REPEATABLE.includes(method) ? withRetries(once, plainTimers) : once();
    }

    /** A refused token is renewed and the call made once more. */
    private async callOnce<T>(method: string, path: string, body: unknown, options: CallOptions): Promise<T> {
        try {
            return await this.request<T>(method, path, body, options, await this.token());
        } catch (refusal) {
            const wasRefused = refusal instanceof Refusal && refusal.status === 401 && refusal.code !== "signed_out";
            if (!wasRefused) throw refusal;
            return this.request<T>(method, path, body, options, await this.token(true));
        }
    }

    /** Every item of a list, page by page. */
    async list<T>(path: string, options: CallOptions = {}): Promise<T[]> {
        const items: T[] = [];
        let cursor = "";
        do {
            const page = await this.page<T>(path, cursor, options);
            items.push(...page.items);
            cursor = page.next ?? "";
        } while (cursor);
        return items;
    }

    /** One page of a list. */
    page<T>(path: string, cursor = "", options: CallOptions = {}): Promise<Page<T>> {
        const separator = path.includes("?") ? "&" : "?";
        const after = cursor && `&cursor=${encodeURIComponent(cursor)}`;
        return this.call<Page<T>>("GET", `${path}${separator}limit=100${after}`, undefined, options);
    }

    /** A call that signs in. */
    async enter(path: string, body: unknown): Promise<SignedIn> {
        this.cookies &&= takesCookies();
        return this.keep(await this.request<SignedIn>("POST", path, body));
    }

    private keep(answer: SignedIn): SignedIn {
        if (!answer?.access_token) throw Refusal.nonsense();
        this.accessToken = answer.access_token;
        this.expiresAt = this.now() + answer.expires_in * 1000;
        this.refreshToken = answer.refresh_token || null;
        return answer;
    }

    forget(): void {
        this.accessToken = null;
        this.refreshToken = null;
        this.expiresAt = 0;
    }

    private refresh(): Promise<void> {
        const once = async () => {
            if (!this.cookies && !this.refreshToken) throw Refusal.signedOut();
            const body = this.cookies ? undefined : { refresh_token: this.refreshToken };
            try {
                const headers = { "idempotency-key": this.renewal(newKey(this.now())) };
                this.keep(await this.request<SignedIn>("POST", "/v1/auth/refresh", body, { headers }));
                this.renewal("");
            } catch (refusal) {
                // Trust only a Hubbub server's refusal: a captive portal may answer 403 as well.
                const isOver = refusal instanceof Refusal && SESSION_ENDED_CODES.includes(refusal.code);
                if (!isOver) throw refusal;
                this.forget();
                throw Refusal.signedOut();
            }
        };
        this.refreshing ??= this.inTurn(once).finally(() => {
            this.refreshing = null;
        });
        return this.refreshing;
    }

    /**
     * Returns the stored renewal key, or stores and returns `fresh`. An empty `fresh` clears it. Tabs share the key.
     */
    private renewal(fresh: string): string {
        this.renewalKey = fresh && (this.renewalKey || fresh);
        try {
            if (this.cookies) {
                this.renewalKey = fresh && (localStorage.getItem(RENEWAL) || this.renewalKey);
                localStorage.setItem(RENEWAL, this.renewalKey);
            }
        } catch {
            // Without storage, the key lasts as long as the page.
        }
        return this.renewalKey;
    }

    /** Tabs take turns, because they share the cookie. */
    private async inTurn(refresh: () => Promise<void>): Promise<void> {
        if (!this.cookies || !this.locks) return refresh();
        try {
            await this.locks.request("hubbub.refresh", { signal: AbortSignal.timeout(LOCK_TIMEOUT_MS) }, refresh);
        } catch (error) {
            if (error instanceof Refusal) throw error;
            // Go ahead without the lock if the browser blocks locks, or a suspended tab holds it.
            await refresh();
        }
    }

    /** One call without a session, or with `token`. */
    async request<T>(
        method: string,
        path: string,
        body?: unknown,
        { headers = {}, signal, keepalive = false }: CallOptions = {},
        token?: string,
    ): Promise<T> {
        // An id from a crafted link must not lead to another route. URLs read `\` as `/` and skip tabs.
        if (/^[^?]*([\\\t-\r]|\/(\.|%2e)+([/?]|$))/i.test(path)) {
            throw new Refusal({ code: "not_found", message: "There is no such id.", retryable: false });
        }
        const timeout = AbortSignal.timeout(RESPONSE_TIMEOUT_MS);
        const init: RequestInit = {
            method,
            keepalive,
            headers: { ...(this.cookies ? { "x-csrf": "1" } : {}), ...headers },
            // Safari supports `any` only from 17.4.
            signal: signal ? (AbortSignal.any?.([signal, timeout]) ?? signal) : timeout,
        };
        const sent = init.headers as Record<string, string>;
        if (body !== undefined) {
            sent["content-type"] = "application/json";
            init.body = encode(body);
        }
        if (token) sent.authorization = `Bearer ${token}`;
        let response: Response;
        let text: string;
        try {
            response = await this.fetch(this.url + path, init);
            text = await response.text();
        } catch (error) {
            if (signal?.aborted) throw error;
            throw new Refusal({ code: "offline", message: "The server cannot be reached.", retryable: true });
        }
        const answer = parse(text);
        if (!response.ok) throw Refusal.of(answer, response);
        const needsBody = method === "GET" && response.status !== 204;
        if (answer === undefined || (answer === null && needsBody)) throw Refusal.nonsense();
        return answer as T;
    }
}

/** If cookies are blocked, the server must return the refresh token in its answer. */
function takesCookies(): boolean {
    const put = (age: number) => {
        // biome-ignore lint/suspicious/noDocumentCookie: not every browser has the cookieStore
        document.cookie = `hubbub_trial=1; Max-Age=${age}; SameSite=Strict`;
    };
    put(60);
    const isKept = document.cookie.includes("hubbub_trial");
    put(0);
    return isKept;
}

/** The parsed body: null if empty, undefined if it is not JSON, such as a proxy's or captive portal's page. */
function parse(text: string): unknown {
    try {
        return text ? JSON.parse(text) : null;
    } catch {
        return undefined;
    }
}
