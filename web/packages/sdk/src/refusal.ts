/** The `error` field of a response. */
export interface ErrorBody {
    code: string;
    message: string;
    retryable?: boolean;
    field?: string;
    /** The start and end offsets of a syntax error in a search query. */
    at?: readonly number[];
    retry_after_ms?: number;
}

/** An error from the server (docs/errors.md), or from the SDK: `offline`, `disconnected`, `timeout`, `signed_out`. */
export class Refusal extends Error {
    readonly code: string;
    readonly retryable: boolean;
    readonly field: string | undefined;
    readonly at: readonly number[] | undefined;
    readonly retryAfterMs: number | undefined;
    /** The HTTP status, or 0. */
    readonly status: number;

    constructor({ code, message, retryable = false, field, at, retry_after_ms }: ErrorBody, status = 0) {
        super(message || code);
        this.name = "Refusal";
        this.code = code;
        this.retryable = retryable;
        this.field = field;
        this.at = at;
        this.retryAfterMs = retry_after_ms;
        this.status = status;
    }

    /** The serialisable form. */
    body(): ErrorBody {
        const { code, message, retryable } = this;
        return { code, message, retryable };
    }

    static disconnected(): Refusal {
        return new Refusal({ code: "disconnected", message: "The connection was lost.", retryable: true });
    }

    static signedOut(): Refusal {
        return new Refusal({ code: "signed_out", message: "You were signed out." }, 401);
    }

    static nonsense(): Refusal {
        const message = "Something else than a Hubbub server answered.";
        return new Refusal({ code: "offline", message, retryable: true });
    }

    /** Converts an error response. For a proxy's error, uses the HTTP status and the retry delay. */
    static of(answer: unknown, { status, headers }: Response): Refusal {
        const { error } = (answer ?? {}) as { error?: Partial<ErrorBody> };
        if (typeof error?.code === "string") return new Refusal(error as ErrorBody, status);
        const code = status === 429 ? "rate_limited" : status > 501 ? "unavailable" : "internal";
        const seconds = Number(headers.get("retry-after"));
        const wait = seconds > 0 ? { retry_after_ms: seconds * 1_000 } : {};
        const message = `The server answered ${status}.`;
        return new Refusal({ code, message, retryable: code !== "internal", ...wait }, status);
    }
}

/** Converts any thrown value to a refusal. */
export function asRefusal(error: unknown): Refusal {
    if (error instanceof Refusal) return error;
    return new Refusal({ code: "internal", message: error instanceof Error ? error.message : String(error) });
}
