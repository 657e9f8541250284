/**
 * The page's policy lets no text become markup or the URL of a script. The exceptions: workers from this server, and
 * markup for who asks for it by name, as the field for rich text does to read what is pasted, in a document of its own.
 * To be imported before everything else.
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
    // The browser names the place when a text is put there without having asked.
    createHTML: (markup, ...sink) => (sink.length ? null : markup),
});
