/** Inline code spans, as in CommonMark: from a run of backticks to the next run of the same length. */

export interface Span {
    readonly from: number;
    readonly to: number;
    /** Backticks on either side. */
    readonly marks: number;
}

/** The spans in order. Runs in linear time on any input. */
export function codeSpans(text: string): Span[] {
    if (!text.includes("`")) return [];
    const runs: { at: number; length: number; escaped: number; end?: number | undefined }[] = [];
    let slashes = { end: 0, isOdd: false };
    for (const { 0: run, index } of text.matchAll(/\\+|`+/g)) {
        const escaped = slashes.isOdd && slashes.end === index ? 1 : 0;
        if (run[0] === "`") runs.push({ at: index, length: run.length, escaped });
        else slashes = { end: index + run.length, isOdd: run.length % 2 === 1 };
    }
    // A backslash escapes the first backtick of an opening run, but not of a closing one.
    const next = new Map<number, number>();
    for (let at = runs.length - 1; at >= 0; at--) {
        const run = runs[at] as (typeof runs)[number];
        run.end = next.get(run.length - run.escaped);
        next.set(run.length, at);
    }
    const spans: Span[] = [];
    for (let at = 0; at < runs.length; at++) {
        const run = runs[at] as (typeof runs)[number];
        const end = run.end === undefined ? undefined : runs[run.end];
        if (!end || run.end === undefined) continue;
        spans.push({ from: run.at + run.escaped, to: end.at + end.length, marks: end.length });
        at = run.end;
    }
    return spans;
}

/** A span's content, without its backticks and padding spaces. */
export function codeOf(text: string, { from, to, marks }: Span): string {
    const code = text.slice(from + marks, to - marks).replaceAll("\n", " ");
    const isApart = code.startsWith(" ") && code.endsWith(" ") && code.trim() !== "";
    return isApart ? code.slice(1, -1) : code;
}
