const RIGHT_TO_LEFT = /[\u0590-\u08FF\uFB1D-\uFEFC]/;

/** Isolates a name's text direction, so that it does not reorder the surrounding sentence. */
export const bidiIsolate = (name: string): string =>
    RIGHT_TO_LEFT.test(name) === (document.dir === "rtl") ? name : `\u2068${name}\u2069`;
