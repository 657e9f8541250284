import type { Refusal } from "@hubbub/sdk";
import { text } from "./text/core.ts";

/** A refusal as a sentence for the reader. Codes without a text of their own use the server's message. */
export function errorMessage(refusal: Refusal): string {
    // Only the server's sentence has the name of the rule, and for a profile that of the community.
    const [, rule, name] = refusal.message.match(/rule “(.*)”(?: of (.*))? does not/) ?? [];
    if (rule) return name ? text("error.automodOf", { rule, name }) : text("error.automod", { rule });
    switch (refusal.code) {
        case "offline":
        case "timeout":
        case "disconnected":
            return text("error.offline");
        case "rate_limited":
            return text("error.rateLimited", { seconds: Math.ceil((refusal.retryAfterMs ?? 5_000) / 1_000) });
        case "busy":
        case "moving":
        case "unavailable":
            return text("error.busy");
        case "internal":
            return text("error.internal");
        case "signed_out":
            return text("error.signedOut");
        default:
            return asSentence(refusal.message.replaceAll("`", ""));
    }
}

/** Capitalises a server message such as "there is no such room" and ends it with a full stop. */
export function asSentence(message: string): string {
    const words = message.trim();
    const begun = words.charAt(0).toLocaleUpperCase() + words.slice(1);
    return /[.!?…]$/.test(begun) ? begun : `${begun}.`;
}
