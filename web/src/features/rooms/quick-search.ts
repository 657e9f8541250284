/** Fuzzy name matching. Pure. */

export interface Findable {
    readonly name: string;
    /** Additional search terms, such as a username. */
    readonly words?: string;
    /** The base rank before anything is typed, up to 30. */
    readonly weight: number;
    /** A room or conversation of the reader's is `familiar`; an author of an archive is `imported`. */
    readonly standing?: "familiar" | "imported" | undefined;
}

/** The minimum score of a match at the start of a word. */
const STRONG = 80;
/** A bonus that outweighs any difference in weight between two strong matches. */
const FAMILIAR = 60;
const IMPORTED = -30;
/** The score of an exact `@name`, which is unambiguous. */
const USERNAME = 200;

/** Folds case and accents. */
const plain = (text: string) => text.normalize("NFKD").replace(/\p{M}/gu, "").toLowerCase();

function matchOf(token: string, name: string): number {
    const at = name.indexOf(token);
    if (at === 0) return 100;
    if (at > 0) return /[\p{L}\p{N}]/u.test(name.charAt(at - 1)) ? 50 : 80;
    let from = 0;
    for (const letter of token) {
        from = name.indexOf(letter, from) + 1;
        if (from === 0) return 0;
    }
    return 20;
}

/** The match score of each word of `query`. */
function matchesOf(query: string, { name, words = "" }: Findable): number[] {
    const tokens = plain(query).split(/\s+/).filter(Boolean);
    return tokens.map((typed) => {
        const token = typed.replace(/^[@#](?=.)/, "");
        const byName = Math.max(matchOf(token, plain(name)), matchOf(typed, plain(name)));
        return Math.max(byName, matchOf(token, plain(words)) * 0.8);
    });
}

/** Whether each word of `query` is a prefix of a word in the name. */
export const isStrong = (query: string, target: Findable): boolean =>
    matchesOf(query, target).every((match) => match >= STRONG);

/** Whether no pending result from the server could outrank this target. */
export const isCertain = (query: string, target: Findable): boolean =>
    target.standing === "familiar" && isStrong(query, target) && (!query.includes("@") || isUsername(query, target));

const isUsername = (query: string, { words }: Findable) => plain(query).trim() === `@${words?.split(" ")[0]}`;

/** The overall match score; 0 if any word of `query` does not match. */
export function score(query: string, target: Findable): number {
    const { name, weight, standing } = target;
    const matches = matchesOf(query, target);
    if (!matches.length) return weight;
    if (matches.includes(0)) return 0;
    const match = matches.reduce((sum, one) => sum + one) / matches.length;
    const isFamiliar = standing === "familiar" && Math.min(...matches) >= STRONG;
    const bonus = isUsername(query, target) ? USERNAME : isFamiliar ? FAMILIAR : standing === "imported" ? IMPORTED : 0;
    // Break ties in favour of the shorter name.
    return Math.max(1, match + weight + bonus - Math.min(name.length, 40) / 10);
}

export function find<T extends Findable>(targets: readonly T[], query: string, limit: number): T[] {
    return targets
        .map((target) => ({ target, score: score(query, target) }))
        .filter((found) => found.score > 0)
        .sort((one, other) => other.score - one.score)
        .slice(0, limit)
        .map((found) => found.target);
}
