/**
 * The Trusted Types policy: strings cannot become markup or script URLs. The exceptions are same-origin workers and
 * explicit calls, which the rich text field makes to parse pasted HTML in a separate document. Import this module
 * first.
 */

interface TrustedTypes {
    createPolicy(
        name: string,
        rules: {
            createScriptURL: (url: string) => string | null;
            createHTML: (markup: string, ...sink: string[]) => string | null;
        },
    ): unknown;
}

const { trustedTypes } = globalThis as { trustedTypes?: TrustedTypes };
trustedTypes?.createPolicy("default", {
    createScriptURL: (url) => (new URL(url, location.href).origin === location.origin ? url : null),
    // The browser passes a sink only for implicit conversions, which are rejected.
    createHTML: (markup, ...sink) => (sink.length ? null : markup),
});
