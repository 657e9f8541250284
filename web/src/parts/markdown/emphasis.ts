/**
 * Pairs delimiters: CommonMark's rules for `*` and `_`, and the same for `~~`. `||` pairs regardless of the adjacent
 * characters, since an unclosed spoiler would reveal its text.
 *
 * Delimiters form a linked list. A backward search for an opener stops where an earlier search of the same kind failed,
 * which keeps the total time linear.
 */

export type Mark = "strong" | "emphasis" | "strike" | "spoiler";

/** A run of the same mark, such as `**`. */
export interface Run {
    /** The run's index in the delimiter list. */
    at: number;
    readonly char: string;
    readonly length: number;
    readonly canOpen: boolean;
    readonly canClose: boolean;
    /** The number of delimiters that are still unpaired. */
    left: number;
    /** The spans that close and open here, outermost last. */
    closes: number;
    readonly opens: Mark[];
    before: Run | null;
    after: Run | null;
}

const SPACE = /[\s\p{Cc}]/u;
const SIGN = /[\p{P}\p{S}]/u;
/** Scripts written without spaces, in which adjacent punctuation says nothing about word boundaries. */
const UNSPACED =
    /[\p{Script=Han}\p{Script=Hiragana}\p{Script=Katakana}\p{Script=Hangul}\p{Script=Bopomofo}\u3000-\u303f\uff00-\uffef]/u;

type Neighbour = "blank" | "letter" | "sign" | "unspaced letter" | "unspaced sign";

function neighbour(char: string): Neighbour {
    if (!char || char === " ") return "blank";
    if (/[a-z0-9]/i.test(char)) return "letter";
    if (SPACE.test(char)) return "blank";
    const kind = SIGN.test(char) ? "sign" : "letter";
    return UNSPACED.test(char) ? `unspaced ${kind}` : kind;
}

/** The code point before `at`, and the one after `end`; "" at an edge. */
export const before = (text: string, at: number): string =>
    text.slice(/[\udc00-\udfff]/.test(text[at - 1] ?? "") ? Math.max(0, at - 2) : Math.max(0, at - 1), at);
export const after = (text: string, end: number): string =>
    text.slice(end, end + (/[\ud800-\udbff]/.test(text[end] ?? "") ? 2 : 1));

/** The adjacent characters determine whether a run can open or close. */
export function runOf(mark: string, previous: string, next: string): Run {
    const [before, after] = [neighbour(previous), neighbour(next)];
    const isBar = mark[0] === "|";
    const opens = isBar || (after !== "blank" && (after !== "sign" || before !== "letter"));
    const closes = isBar || (before !== "blank" && (before !== "sign" || after !== "letter"));
    const isWord = mark[0] === "_";
    const run = { at: 0, char: mark[0] as string, length: mark.length, left: mark.length, closes: 0, opens: [] };
    return {
        ...run,
        canOpen: opens && (!isWord || !closes || before.endsWith("sign")),
        canClose: closes && (!isWord || !opens || after.endsWith("sign")),
        before: null,
        after: null,
    };
}

/** The linked list of unpaired delimiter runs. */
export class Chain {
    last: Run | null = null;
    private length = 0;

    add(run: Run): void {
        run.at = ++this.length;
        run.before = this.last;
        if (this.last) this.last.after = run;
        this.last = run;
    }

    private remove(run: Run): void {
        if (run.before) run.before.after = run.after;
        if (run.after) run.after.before = run.before;
        else this.last = run.before;
    }

    /** Pairs the delimiters after `floor`, and removes them from the list. */
    join(floor: Run | null): void {
        const floors = new Map<string, number>();
        let closer = floor ? floor.after : this.first();
        while (closer) {
            const next: Run | null = closer.after;
            if (!closer.canClose) {
                closer = next;
                continue;
            }
            const kind = `${closer.char}${closer.canOpen}${closer.length % 3}`;
            const opener = partnerOf(closer, floors.get(kind) ?? floor?.at ?? 0);
            if (!opener) {
                floors.set(kind, closer.before?.at ?? 0);
                if (!closer.canOpen) this.remove(closer);
                closer = next;
                continue;
            }
            const marks = opener.left > 1 && closer.left > 1 ? 2 : 1;
            opener.opens.push(markOf(closer.char, marks));
            closer.closes++;
            opener.left -= marks;
            closer.left -= marks;
            // Delimiters between the pair stay unmatched.
            opener.after = closer;
            closer.before = opener;
            if (!opener.left) this.remove(opener);
            if (!closer.left) {
                this.remove(closer);
                closer = next;
            }
        }
        this.last = floor;
        if (floor) floor.after = null;
    }

    private first(): Run | null {
        let run = this.last;
        while (run?.before) run = run.before;
        return run;
    }
}

function partnerOf(closer: Run, floor: number): Run | null {
    for (let run = closer.before; run && run.at > floor; run = run.before) {
        if (run.char !== closer.char || !run.canOpen) continue;
        const isAmbiguous = closer.canOpen || run.canClose;
        if (!isAmbiguous || closer.length % 3 === 0 || (run.length + closer.length) % 3 !== 0) return run;
    }
    return null;
}

function markOf(char: string, marks: number): Mark {
    if (char === "~") return "strike";
    if (char === "|") return "spoiler";
    return marks === 2 ? "strong" : "emphasis";
}
