/** Lengths as the server counts them: in Unicode scalar values, not UTF-16 code units. */

/** A field holds this many times the message limit, so that a long paste can be shortened in place. */
export const FIELD_LENGTH_FACTOR = 3;

export function lengthOf(text: string): number {
    let length = text.length;
    for (const pair of text.matchAll(/[\ud800-\udbff][\udc00-\udfff]/g)) if (pair) length--;
    return length;
}

/** The offset after `count` characters, or the end of the text. */
export function placeOfChar(text: string, count: number): number {
    if (text.length <= count) return text.length;
    let at = 0;
    for (let left = count; left > 0 && at < text.length; left--) at += (text.codePointAt(at) ?? 0) > 0xffff ? 2 : 1;
    return at;
}
