/**
 * Parses and writes search queries: `from:ana in:general tides` is two filters and a word.
 *
 * `libs/search/src/query/pieces.rs` tokenises in the same way, and is authoritative.
 */

export const OPERATORS = ["from", "in", "has", "is", "mentions", "before", "after", "during"] as const;
export type Operator = (typeof OPERATORS)[number];

export interface Filter {
    readonly operator: Operator;
    /** Without enclosing quotes or a name's `@` or `#`. */
    readonly value: string;
    /** The filter is negated. */
    readonly isExcluded: boolean;
}

export interface Query {
    readonly filters: readonly Filter[];
    readonly words: string;
}

/** The server's limit on a query's length. */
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
    /** The caret's offset in the remaining text. */
    readonly caret: number;
}

/** Extracts the filters from a text, except the one still being typed at the caret. */
export function takeFilters(text: string, caret = -1): Taken {
    const pieces = piecesOf(text);
    const isTaken = ({ filter, from, to }: Piece) => filter !== null && (caret < from || caret > to);
    const filters: Filter[] = [];
    let [words, end, at] = ["", 0, caret];
    for (const [index, piece] of pieces.entries()) {
        const [before, after] = [pieces[index - 1], pieces[index + 1]];
        // Several people or rooms are already alternatives, so an OR between them is redundant.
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

/** Adds filters, without duplicates. */
export function withFilters(query: Query, more: readonly Filter[]): Query {
    const filters = [...query.filters];
    for (const filter of more) if (!filters.some((known) => isSame(known, filter))) filters.push(filter);
    return { ...query, filters };
}

export const withoutFilter = (query: Query, gone: Filter): Query => ({
    ...query,
    filters: query.filters.filter((filter) => !isSame(filter, gone)),
});

/** Whether there are words to rank by. Without any, the newest messages come first. */
export const hasWords = ({ words }: Query): boolean => words.split(/\s+/).some((word) => word && !word.startsWith("-"));

/** Whether the query searches for anything. A room filter alone only sets the scope. */
export const isAsked = ({ filters, words }: Query): boolean =>
    words !== "" || filters.some(({ operator, isExcluded }) => operator !== "in" || isExcluded);

/** A part of the written query: one of the filters, or a stretch of the words. */
export type Place = { readonly filter: Filter } | { readonly from: number; readonly to: number };

/** Maps the server's character range in a query to a filter, or to a range of its words. */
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
