/** Input rules that turn typed Markdown into formatting. Backspace undoes them. */

import { InputRule, inputRules } from "prosemirror-inputrules";
import type { MarkType, Node } from "prosemirror-model";
import type { Transaction } from "prosemirror-state";
import { emojiNames } from "@/parts/emoji/names.ts";
import { beginCode, separate, wrapInList } from "./commands.ts";
import { schema } from "./schema.ts";
import { urlOf } from "./url.ts";

const { nodes, marks } = schema;

/** A rule that applies a mark to the delimited text that `pattern` matches. */
const marked = (pattern: RegExp, type: MarkType): InputRule =>
    new InputRule(
        pattern,
        ({ tr }, [all, words = ""], start, end) => {
            const size = (all.length - words.length) / 2;
            tr.delete(start + size + words.length, end).delete(start, start + size);
            return tr.addMark(start, start + words.length, type.create()).removeStoredMark(type);
        },
        { inCodeMark: false },
    );

/** Matches text that neither contains the delimiter nor starts or ends with whitespace. */
const within = (sign: string): string => `([^\\s${sign}](?:[^${sign}]*[^\\s${sign}])?)`;
const START = "(?<![\\p{L}\\p{N}*_])";

const MARKS = [
    marked(new RegExp(`${START}\\*\\*${within("*")}\\*\\*$`, "u"), marks.strong),
    marked(new RegExp(`${START}__${within("_")}__$`, "u"), marks.strong),
    marked(new RegExp(`${START}\\*${within("*")}\\*$`, "u"), marks.emphasis),
    marked(new RegExp(`${START}_${within("_")}_$`, "u"), marks.emphasis),
    marked(new RegExp(`~~${within("~")}~~$`, "u"), marks.strike),
    marked(/\|\|([^|]+)\|\|$/, marks.spoiler),
    marked(/(?<!`)`([^`\ufffc]+)`$/, marks.code),
];

const link = new InputRule(
    /\[([^[\]\ufffc]+)\]\(((?:https?:\/\/|mailto:)[^\s()]+)\)$/,
    ({ tr }, [, words = "", url = ""], start, end) => {
        const href = urlOf(url);
        if (!href) return null;
        tr.delete(start + 1 + words.length, end).delete(start, start + 1);
        return tr.addMark(start, start + words.length, marks.link.create({ href })).removeStoredMark(marks.link);
    },
    { inCodeMark: false },
);

const emoji = new InputRule(
    /(?<![\p{L}\p{N}]):([\w+-]{1,64}):$/u,
    ({ tr }, [, name = ""], start, end) => {
        const found = emojiNames.get()?.get(name.toLowerCase());
        return found ? tr.insertText(found, start, end) : null;
    },
    { inCodeMark: false },
);

/** A rule that turns a line prefix into a block. */
const begun = (sign: string, change: (tr: Transaction, found: string) => Transaction | null): InputRule =>
    new InputRule(new RegExp(`(?:^|\ufffc)${sign}$`), ({ tr }, [all, found = ""], start, end) => {
        const { parent } = tr.doc.resolve(start);
        const isBehind = all.startsWith("\ufffc");
        if (parent.type !== nodes.paragraph) return null;
        if (isBehind && tr.doc.nodeAt(start)?.type !== nodes.lineBreak) return null;
        return change(separate(tr.delete(isBehind ? start + 1 : start, end)), found);
    });

const wrapped = (tr: Transaction, start: number | null) => (wrapInList(tr, start) ? tr : null);

const BLOCKS = [
    begun("(#{1,6}) ", (tr, { length: level }) => {
        const { from } = tr.selection;
        return tr.setBlockType(from, from, nodes.heading, { level });
    }),
    begun("> ", (tr) => {
        const range = tr.selection.$from.blockRange();
        return range && tr.wrap(range, [{ type: nodes.quote }]);
    }),
    begun("[-*+] ", (tr) => wrapped(tr, null)),
    begun("(\\d{1,9})[.)] ", (tr, number) => wrapped(tr, Number(number))),
    begun("```([\\w#+.-]*) ", beginCode),
    begun("\\[([ xX])\\] ", (tr, sign) => {
        const { $from } = tr.selection;
        const item: Node | null = $from.depth > 1 ? $from.node(-1) : null;
        if (item?.type !== nodes.item || $from.index(-1) > 0) return null;
        return tr.setNodeMarkup($from.before(-1), null, { checked: sign !== " " });
    }),
];

export const typedMarkdown = () => inputRules({ rules: [...BLOCKS, ...MARKS, link, emoji] });
