/** Formatting commands for Markdown. Pure: each maps a text and its selection to new ones. */

export interface Edit {
    readonly text: string;
    readonly from: number;
    readonly to: number;
}

export type Change = (now: Edit) => Edit;

const spliced = ({ text }: Edit, from: number, to: number, words: string): string =>
    text.slice(0, from) + words + text.slice(to);

/** Trims whitespace from the selection, since a delimiter next to whitespace has no effect. */
function wordsOf({ text, from, to }: Edit): [number, number] {
    const chosen = text.slice(from, to);
    if (!chosen.trim()) return [from, to];
    return [from + chosen.length - chosen.trimStart().length, to - chosen.length + chosen.trimEnd().length];
}

/** Toggles delimiters around the selection. */
export const marked =
    (mark: string): Change =>
    (now) => {
        const { text } = now;
        const [from, to] = wordsOf(now);
        const size = mark.length;
        let around = 0;
        while (text[from - around - 1] === mark[0] && text[to + around] === mark[0]) around++;
        // Three stars are bold and italic at once.
        const isMarked = mark === "*" ? around % 2 === 1 : around >= size;
        if (isMarked) {
            const inner = text.slice(from, to);
            return { text: spliced(now, from - size, to + size, inner), from: from - size, to: to - size };
        }
        return { text: spliced(now, from, to, mark + text.slice(from, to) + mark), from: from + size, to: to + size };
    };

/** Inline code, or a code block for several lines. */
export const coded: Change = (now) => {
    const { text, from, to } = now;
    const chosen = text.slice(from, to);
    if (!chosen.includes("\n")) return marked("`")(now);
    const before = from > 0 && text[from - 1] !== "\n" ? "\n```\n" : "```\n";
    const after = to < text.length && text[to] !== "\n" ? "\n```\n" : "\n```";
    const begin = from + before.length;
    return { text: spliced(now, from, to, before + chosen + after), from: begin, to: begin + chosen.length };
};

const URL_PATTERN = /^(?:https?:\/\/|mailto:)\S+$/;

/** Turns the selection into a link, and moves the caret to the missing URL or label. */
export const linked: Change = (now) => {
    const [from, to] = wordsOf(now);
    const chosen = now.text.slice(from, to);
    const [words, url] = URL_PATTERN.test(chosen) ? ["", chosen] : [chosen, "https://"];
    const caret = words ? from + words.length + 3 + url.length : from + 1;
    return { text: spliced(now, from, to, `[${words}](${url})`), from: caret, to: caret };
};

/** Links the selection to a pasted URL. */
export const linkedTo =
    (url: string): Change =>
    (now) => {
        const [from, to] = wordsOf(now);
        const link = `[${now.text.slice(from, to)}](${url})`;
        return { text: spliced(now, from, to, link), from: from + link.length, to: from + link.length };
    };

export const isUrl = (words: string): boolean => URL_PATTERN.test(words.trim());

/** Toggles `prefix` on the selected lines. */
export const prefixed =
    (prefix: string): Change =>
    (now) => {
        const { text, from, to } = now;
        const begin = text.lastIndexOf("\n", from - 1) + 1;
        const next = text.indexOf("\n", to);
        const end = next < 0 ? text.length : next;
        const lines = text.slice(begin, end).split("\n");
        const isPrefixed = lines.every((line) => line.startsWith(prefix));
        const changed = lines.map((line) => (isPrefixed ? line.slice(prefix.length) : prefix + line)).join("\n");
        const first = isPrefixed ? -Math.min(prefix.length, from - begin) : prefix.length;
        return {
            text: spliced(now, begin, end, changed),
            from: from + first,
            to: Math.max(from + first, to + changed.length - (end - begin)),
        };
    };

const ITEM = /^([ \t]*)(?:([-*+])|(\d{1,8})([.)])|(>))( \[[ xX]\])?[ ]/;

/** Inserts a line that continues the current list or quote. An empty item ends the list. */
export const continued: Change = (now) => {
    const { text, from, to } = now;
    const begin = text.lastIndexOf("\n", from - 1) + 1;
    const item = ITEM.exec(text.slice(begin, from));
    if (!item) return { text: spliced(now, from, to, "\n"), from: from + 1, to: from + 1 };
    if (item[0].length === from - begin && text.slice(from).search(/\S/) !== 0) {
        return { text: spliced(now, begin, to, ""), from: begin, to: begin };
    }
    const [, indent, bullet, number, dot, quote, task] = item;
    const mark = number ? `${Number(number) + 1}${dot}` : (bullet ?? quote);
    const next = `\n${indent}${mark}${task ? " [ ]" : ""} `;
    return { text: spliced(now, from, to, next), from: from + next.length, to: from + next.length };
};

/** Replaces a range, and puts the caret after the new text. */
export const replaced =
    (from: number, to: number, words: string): Change =>
    (now) => ({ text: spliced(now, from, to, words), from: from + words.length, to: from + words.length });
