/** A JSON object; null for anything else. */
export function decode<T>(text: string): T | null {
    try {
        const frame: unknown = JSON.parse(text);
        return frame !== null && typeof frame === "object" && !Array.isArray(frame) ? (frame as T) : null;
    } catch {
        return null;
    }
}

/** Encodes as JSON. Lone surrogates are replaced, because the server closes the connection on them. */
export const encode = (value: unknown): string =>
    JSON.stringify(value, (_, part) => (typeof part === "string" ? part.toWellFormed() : part));
