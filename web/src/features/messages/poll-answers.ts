/** The rules of the poll editor's list of answers. */

export const ANSWERS_MIN = 2;
export const ANSWERS_MAX = 10;
export const ANSWER_CHARS_MAX = 100;

/** The list with an empty row at its end for the next answer, as long as there is room for one. */
export function withSpareRow(answers: readonly string[]): readonly string[] {
    const isShort = answers.length < ANSWERS_MIN || (answers.at(-1) && answers.length < ANSWERS_MAX);
    return isShort ? withSpareRow([...answers, ""]) : answers;
}

/** The answers in a pasted list, without bullets and numbers. */
export const linesOf = (pasted: string): string[] =>
    pasted
        .split("\n")
        .map((line) => line.replace(/^\s*(?:[-*•]|\d+[.)])\s+/, "").trim())
        .filter(Boolean);

/** The first row that keeps the poll from being sent. Empty rows are left out of it. */
export function faultIn(answers: readonly string[]): { at: number; fault: "tooFew" | "repeated" | "tooLong" } | null {
    const plain = answers.map((answer) => answer.trim().normalize("NFKC").toLowerCase());
    for (const [at, answer] of plain.entries()) {
        if (answer && plain.indexOf(answer) < at) return { at, fault: "repeated" };
        if ([...answer].length > ANSWER_CHARS_MAX) return { at, fault: "tooLong" };
    }
    return plain.filter(Boolean).length < ANSWERS_MIN ? { at: plain.indexOf(""), fault: "tooFew" } : null;
}
