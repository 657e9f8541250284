const RIGHT_TO_LEFT = /[\u0590-\u08FF\uFB1D-\uFEFC]/;

/** A name for use inside a sentence: written in the other direction, it does not turn the words around it. */
export const bidiIsolate = (name: string): string =>
    RIGHT_TO_LEFT.test(name) === (document.dir === "rtl") ? name : `\u2068${name}\u2069`;
