/** URLs in a text: where they end, and which are safe to follow. */

/** Characters that always end a URL. These include bidi controls, which could disguise its target. */
const STOP = /[\s\p{Cc}<>`|\\"、。，．！？；：「」『』（）【】《》\u200e\u200f\u202a-\u202e\u2066-\u2069()[\]]/gu;
/** A URL without brackets around it also ends at the quotation marks and brackets of any language. */
const BARE_STOP = new RegExp(`${STOP.source}|[\\p{Ps}\\p{Pe}\\p{Pi}\\p{Pf}＂＇｡､…]`, "gu");
/** A bracket or quotation mark that opens inside a URL, as in `/Крейсер_«Аврора»`. */
const OPENING = /[([{]|(?<=[/_=+(-])[\p{Ps}\p{Pi}](?<![「『（【《])(?=[\p{L}\p{N}])/uy;
const CLOSING = /[\p{Pe}\p{Pi}\p{Pf}](?<![」』）】》])/uy;
const APOSTROPHE = /’\p{Script=Latin}/uy;
/** Trailing punctuation, which belongs to the sentence. */
const TRAILING = /(?:[?!.,:;*_~']|(?![!-~])[\p{Po}\p{Pd}])$/u;
/** The start of a URL that is not linked, such as `example.org/?u=`. */
const URL_PATTERN = /(?:\.[A-Za-z]{2,}|:\/)\/[\w/?#&=%+.,;:~@!$*-]*$/;
/** How far back to search for `URL_PATTERN`. */
const URL_LENGTH_MAX = 256;
const EVERYONE = /(?<![\p{Alphabetic}\p{N}/])@(?:everyone|here)(?![\p{Alphabetic}\p{N}])/uy;
/** Avoids the `i` flag, which makes Unicode classes slow to compile. */
const SCHEME = /(?:[Hh][Tt][Tt][Pp][Ss]?:\/\/(?=[\p{L}\p{N}[])|[Mm][Aa][Ii][Ll][Tt][Oo]:(?=\w))/uy;
const TITLE = /[ \t\n]+"[^"@<`\\]*"[ \t\n]*/y;
/** The maximum bracket depth in a URL. */
const OPEN_MAX = 4;

const matchAt = (pattern: RegExp, text: string, at: number): string | null => {
    pattern.lastIndex = at;
    return pattern.exec(text)?.[0] ?? null;
};

/** Whether `at` is inside a URL, even one without a scheme. */
export const isInUrl = (text: string, at: number): boolean =>
    URL_PATTERN.test(text.slice(Math.max(0, at - URL_LENGTH_MAX), at));

/** `@everyone` or `@here` at `at`, if it is a word of its own and no part of a URL. */
export function everyoneAt(text: string, at: number): string | null {
    const word = matchAt(EVERYONE, text, at);
    return word && !isInUrl(text, at) ? word : null;
}

/** The end of the URL that contains `at`. */
function endOf(text: string, at: number, stops = STOP): number {
    let open = 0;
    stops.lastIndex = at;
    for (let stop = stops.exec(text); stop; stop = stops.exec(text)) {
        const { index } = stop;
        if (matchAt(APOSTROPHE, text, index)) continue;
        if (matchAt(OPENING, text, index)) open++;
        else if (open > 0 && matchAt(CLOSING, text, index)) open--;
        else return index;
        if (open > OPEN_MAX) return index;
    }
    return text.length;
}

export interface Found {
    readonly href: string;
    readonly end: number;
}

/** A bare URL, without trailing punctuation or delimiters. */
export function bareLink(text: string, at: number): Found | null {
    const scheme = matchAt(SCHEME, text, at);
    const isWww = !scheme && /^[Ww]{3}\.[\p{L}\p{N}]/u.test(text.slice(at, at + 6));
    if (!scheme && !isWww) return null;
    let end = endOf(text, at + (scheme?.length ?? 4), BARE_STOP);
    for (let last: string | undefined = ""; last !== undefined; last = TRAILING.exec(text.slice(end - 2, end))?.[0]) {
        end -= last.length;
    }
    const url = text.slice(at, end);
    if (isWww) return url.includes(".", 4) ? { href: `https://${url}`, end } : null;
    return end > at + (scheme?.length ?? 0) ? { href: url, end } : null;
}

/** `(https://…)` or `(https://… "title")` after a link's label. */
export function destination(text: string, at: number): Found | null {
    if (text[at] !== "(" || !matchAt(SCHEME, text, at + 1)) return null;
    const end = endOf(text, at + 1);
    const close = end + (matchAt(TITLE, text, end)?.length ?? 0);
    return text[close] === ")" ? { href: text.slice(at + 1, end), end: close + 1 } : null;
}

/** `<https://…>` */
export function angleLink(text: string, at: number): Found | null {
    if (!matchAt(SCHEME, text, at + 1)) return null;
    const end = endOf(text, at + 1);
    return text[end] === ">" ? { href: text.slice(at + 1, end), end: end + 1 } : null;
}

const HOST = /@(?:[a-z0-9-]+\.)+[a-z]{2,}/iy;

/** The e-mail address around the `@` at `at`, starting no earlier than `from`. */
export function emailAt(text: string, from: number, at: number): (Found & { begin: number }) | null {
    const before = /[a-z0-9](?:[\w.+-]*[a-z0-9])?$/i.exec(text.slice(Math.max(from, at - 64), at));
    const host = before && matchAt(HOST, text, at);
    if (!before || !host) return null;
    const begin = at - before[0].length;
    const end = at + host.length;
    return { href: `mailto:${text.slice(begin, end)}`, begin, end };
}
