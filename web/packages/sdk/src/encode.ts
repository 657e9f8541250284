/** A JSON object; null for anything else. */
export function decode<T>(text: string): T | null {
    try {
        const frame: unknown = JSON.parse(text);
        return frame !== null && typeof frame === "object" && !Array.isArray(frame) ? (frame as T) : null;
    } catch {
        return null;
    }
}

/** As JSON, with halves of characters replaced: over a lone surrogate a server closes the connection. */
export const encode = (value: unknown): string =>
    JSON.stringify(value, (_, part) => (typeof part === "string" ? part.toWellFormed() : part));
