/**
 * What is searched for, as text and in its parts: `from:ana in:general tides` is two filters and a word.
 *
 * `libs/search/src/query/pieces.rs` cuts it in the same way, and has the last word on what a part means.
 */

export const OPERATORS = ["from", "in", "has", "is", "mentions", "before", "after", "during"] as const;
export type Operator = (typeof OPERATORS)[number];

export interface Filter {
    readonly operator: Operator;
    /** Without the quotes that hold it together, and without the sign before a name. */
    readonly value: string;
    /** Messages of which it is not true. */
    readonly isExcluded: boolean;
}

export interface Query {
    readonly filters: readonly Filter[];
    readonly words: string;
}

/** The server takes no longer text. */
export const TEXT_MAX = 1_000;

const QUOTE = '["“”„‟]';
const VALUE = `${QUOTE}([^"“”„‟]*)${QUOTE}|(\\S+)`;
const PIECE = new RegExp(`(-(?=[\\p{L}\\p{N}]|${QUOTE}))?(?:(${OPERATORS.join("|")}):)?(?:${VALUE})`, "giu");

interface Piece {
    readonly from: number;
    readonly to: number;
    readonly filter: Filter | null;
    readonly isOr: boolean;
}

function piecesOf(text: string): Piece[] {
    return [...text.matchAll(PIECE)].map((match) => {
        const [piece, minus, operator, quoted, word = ""] = match;
        const value = (quoted ?? word).trim().replace(/^[@#]/, "");
        const isFilter = operator !== undefined && value !== "";
        const filter = isFilter && {
            operator: operator.toLowerCase() as Operator,
            value,
            isExcluded: minus !== undefined,
        };
        return { from: match.index, to: match.index + piece.length, filter: filter || null, isOr: piece === "OR" };
    });
}

export interface Taken extends Query {
    /** Where the caret is in what is left. */
    readonly caret: number;
}

/** Takes the filters out of a text, but for the one at the caret: that is still being written. */
export function takeFilters(text: string, caret = -1): Taken {
    const pieces = piecesOf(text);
    const isTaken = ({ filter, from, to }: Piece) => filter !== null && (caret < from || caret > to);
    const filters: Filter[] = [];
    let [words, end, at] = ["", 0, caret];
    for (const [index, piece] of pieces.entries()) {
        const [before, after] = [pieces[index - 1], pieces[index + 1]];
        // Of several people or rooms one is enough, so that OR between two says nothing more.
        const joins = piece.isOr && before && after && isTaken(before) && isTaken(after);
        if (!isTaken(piece) && !joins) continue;
        if (piece.filter) filters.push(piece.filter);
        const to = /\s/.test(text[piece.to] ?? "") ? piece.to + 1 : piece.to;
        words += text.slice(end, piece.from);
        if (caret >= to) at -= to - piece.from;
        end = to;
    }
    return { filters, words: words + text.slice(end), caret: at };
}

export function readQuery(text: string): Query {
    const { filters, words } = takeFilters(text);
    return withFilters({ filters: [], words: words.trim() }, filters);
}

export function writeFilter({ operator, value, isExcluded }: Filter): string {
    const isOne = !/[\s"“”„‟]/.test(value);
    return `${isExcluded ? "-" : ""}${operator}:${isOne ? value : `"${value.replace(/["“”„‟]/g, "")}"`}`;
}

export const writeQuery = ({ filters, words }: Query): string =>
    [...filters.map(writeFilter), words.trim()].filter(Boolean).join(" ");

const isSame = (one: Filter, other: Filter) => writeFilter(one).toLowerCase() === writeFilter(other).toLowerCase();

/** With these as well; none stands there twice. */
export function withFilters(query: Query, more: readonly Filter[]): Query {
    const filters = [...query.filters];
    for (const filter of more) if (!filters.some((known) => isSame(known, filter))) filters.push(filter);
    return { ...query, filters };
}

export const withoutFilter = (query: Query, gone: Filter): Query => ({
    ...query,
    filters: query.filters.filter((filter) => !isSame(filter, gone)),
});

/** Whether there are words to weigh: without any, the newest messages come first. */
export const hasWords = ({ words }: Query): boolean => words.split(/\s+/).some((word) => word && !word.startsWith("-"));

/** Whether it asks for something: the name of a room alone only says where. */
export const isAsked = ({ filters, words }: Query): boolean =>
    words !== "" || filters.some(({ operator, isExcluded }) => operator !== "in" || isExcluded);

/** A part of the written query: one of the filters, or a stretch of the words. */
export type Place = { readonly filter: Filter } | { readonly from: number; readonly to: number };

/** Where in `query` the characters from `from` to `to` of its text are, as the server counts them. */
export function placeIn(query: Query, [from = 0, to = from]: readonly number[]): Place {
    let at = 0;
    for (const filter of query.filters) {
        const end = at + [...writeFilter(filter)].length;
        if (from < end) return { filter };
        at = end + 1;
    }
    const letters = [...query.words.trim()];
    const unitsTo = (count: number) => letters.slice(0, Math.max(0, count)).join("").length;
    return { from: unitsTo(from - at), to: unitsTo(to - at) };
}
