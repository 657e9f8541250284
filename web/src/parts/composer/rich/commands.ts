/** Formatting and key commands for rich text. */

import { chainCommands, newlineInCode, setBlockType, splitBlock, toggleMark } from "prosemirror-commands";
import type { Node, NodeType, ResolvedPos } from "prosemirror-model";
import { liftListItem, splitListItem, wrapRangeInList } from "prosemirror-schema-list";
import { type Command, type EditorState, Selection, TextSelection, type Transaction } from "prosemirror-state";
import type { Key } from "@/lib/text/text.ts";
import { parse } from "@/parts/markdown/parse.ts";
import { schema } from "./schema.ts";

const { nodes, marks } = schema;

/** A paragraph as a string whose offsets match those in the document. */
export const plainText = (parent: Node, from = 0, to = parent.content.size): string =>
    parent.textBetween(from, to, null, ({ type }) => (type === nodes.lineBreak ? "\n" : "\ufffc"));

/** The words between the last line break and the caret. */
const lineBefore = ({ parent, parentOffset }: ResolvedPos): string => {
    const text = plainText(parent, 0, parentOffset);
    return text.slice(text.lastIndexOf("\n") + 1);
};

/** Splits the selected lines into paragraphs, so that a quote or a list wraps only those lines. */
export function separate(tr: Transaction): Transaction {
    const { from, to } = tr.selection;
    const breaks: number[] = [];
    tr.doc.nodesBetween(from, to, (node, at) => {
        if (!node.isTextblock) return;
        const own: number[] = [];
        node.forEach((child, offset) => {
            if (child.type === nodes.lineBreak) own.push(at + 1 + offset);
        });
        const [before, after] = [own.findLast((place) => place < from), own.find((place) => place >= to)];
        breaks.push(...own.filter((place) => place === before || place === after || (place >= from && place < to)));
    });
    for (const at of breaks.reverse()) tr.delete(at, at + 1).split(at);
    return tr;
}

/** The innermost block of a type around the selection, and its depth. */
export function around({ selection }: EditorState, type: NodeType): { node: Node; depth: number; at: number } | null {
    const { $from } = selection;
    for (let depth = $from.depth; depth > 0; depth--) {
        const node = $from.node(depth);
        if (node.type === type) return { node, depth, at: $from.before(depth) };
    }
    return null;
}

export function wrapInList(tr: Transaction, start: number | null): boolean {
    const range = tr.selection.$from.blockRange(tr.selection.$to);
    if (!range || !wrapRangeInList(tr, range, nodes.list, { start })) return false;
    // Join the list above if it is of the same kind.
    const { $from } = tr.selection;
    for (let depth = $from.depth; depth > 0; depth--) {
        if ($from.node(depth).type !== nodes.list) continue;
        const at = $from.before(depth);
        const above = tr.doc.resolve(at).nodeBefore;
        if (above?.type === nodes.list && (above.attrs.start === null) === (start === null)) tr.join(at);
        break;
    }
    return true;
}

const listed =
    (start: number | null): Command =>
    (state, dispatch) => {
        const list = around(state, nodes.list);
        if (list && (list.node.attrs.start === null) === (start === null)) {
            return liftListItem(nodes.item)(state, dispatch);
        }
        const tr = list ? state.tr.setNodeMarkup(list.at, null, { start }) : separate(state.tr);
        if (!list && !wrapInList(tr, start)) return false;
        dispatch?.(tr.scrollIntoView());
        return true;
    };

const quoted: Command = (state, dispatch) => {
    const quote = around(state, nodes.quote);
    if (quote) return outOf(quote.depth)(state, dispatch);
    const tr = separate(state.tr);
    const range = tr.selection.$from.blockRange(tr.selection.$to);
    if (!range) return false;
    dispatch?.(tr.wrap(range, [{ type: nodes.quote }]).scrollIntoView());
    return true;
};

/** Lifts the selection out of the block at `depth`. */
const outOf =
    (depth: number): Command =>
    ({ selection: { $from, $to }, tr }, dispatch) => {
        const range = $from.blockRange($to, (node) => node === $from.node(depth));
        if (!range) return false;
        dispatch?.(tr.lift(range, depth - 1).scrollIntoView());
        return true;
    };

/** Inline code, or a code block for several lines. */
const coded: Command = (state, dispatch) => {
    const { $from, $to, from, to } = state.selection;
    if ($from.parent.type === nodes.codeBlock) return setBlockType(nodes.paragraph)(state, dispatch);
    if (!state.doc.textBetween(from, to, "\n", "\n").includes("\n")) return toggleMark(marks.code)(state, dispatch);
    const tr = separate(state.tr);
    const range = tr.selection.$from.blockRange(tr.selection.$to);
    if (!range || !$from.depth || !$to.depth) return false;
    const text = tr.doc.textBetween(range.start, range.end, "\n");
    tr.replaceWith(range.start, range.end, nodes.codeBlock.create(null, text ? schema.text(text) : null));
    dispatch?.(tr.setSelection(TextSelection.create(tr.doc, range.start + 1, range.start + 1 + text.length)));
    return true;
};

/** Commands by toolbar format. Links are separate, since they prompt for a URL. */
export const FORMATTING: Partial<Record<Key, Command>> = {
    "composer.strong": toggleMark(marks.strong),
    "composer.emphasis": toggleMark(marks.emphasis),
    "composer.strike": toggleMark(marks.strike),
    "composer.code": coded,
    "composer.quote": quoted,
    "composer.list": listed(null),
    "composer.numbers": listed(1),
};

/** The formats active at the caret, or across the whole selection. */
export function heldIn(state: EditorState): Key[] {
    const { $from, from, to, empty } = state.selection;
    const list = around(state, nodes.list);
    const held: string[] = (["strong", "emphasis", "strike", "code", "link"] as const).filter((name) => {
        const type = marks[name];
        if (empty) return type.isInSet(state.storedMarks ?? $from.marks());
        let isWhole = true;
        state.doc.nodesBetween(from, to, (node) => {
            if (node.isText && !type.isInSet(node.marks)) isWhole = false;
        });
        return isWhole;
    });
    if ($from.parent.type === nodes.codeBlock) held.push("code");
    if (around(state, nodes.quote)) held.push("quote");
    if (list) held.push(list.node.attrs.start === null ? "list" : "numbers");
    return held.map((name) => `composer.${name}` as Key);
}

// ── Lines ────────────────────────────────────────────────────────────────────────────────────────

const FENCE = /^```([\w#+.-]*)$/;

/** Whether the caret's line is an opening code fence. */
export const isFence = ({ selection: { $from } }: EditorState): boolean =>
    $from.parent.type === nodes.paragraph && FENCE.test(lineBefore($from));

/** Turns the line of the caret into a block of code. */
export function beginCode(tr: Transaction, language: string): Transaction {
    separate(tr);
    const { $from } = tr.selection;
    tr.delete($from.start(), $from.pos);
    return tr.setBlockType(tr.selection.from, tr.selection.from, nodes.codeBlock, { language });
}

const fenced: Command = (state, dispatch) => {
    if (!isFence(state)) return false;
    dispatch?.(beginCode(state.tr, FENCE.exec(lineBefore(state.selection.$from))?.[1] ?? "").scrollIntoView());
    return true;
};

/** A delimiter row turns the lines into a table, which is then edited as Markdown. */
const tabled: Command = ({ selection: { $from, empty }, tr }, dispatch) => {
    const lines = plainText($from.parent, 0, $from.parentOffset).split("\n").slice(-2).join("\n");
    if (!empty || $from.parent.type !== nodes.paragraph || parse(lines)[0]?.type !== "table") return false;
    separate(tr.delete($from.pos - lines.length, $from.pos));
    const { from } = tr.selection;
    dispatch?.(tr.setBlockType(from, from, nodes.table).insertText(`${lines}\n`).scrollIntoView());
    return true;
};

const lineAcross: Command = ({ selection: { $from, empty }, tr }, dispatch) => {
    const line = lineBefore($from);
    if (!empty || $from.parent.type !== nodes.paragraph || !/^(?:-{3,}|\*{3,}|_{3,})$/.test(line)) return false;
    separate(tr.delete($from.pos - line.length, $from.pos));
    dispatch?.(tr.insert(tr.selection.$from.before(), nodes.rule.create()).scrollIntoView());
    return true;
};

/** A third empty line or a closing fence exits the code block. */
const leaveCode: Command = ({ selection: { $from, empty }, tr }, dispatch) => {
    const { parent } = $from;
    const end = /(?:^|\n)```$|\n\n$|^\n$/.exec(parent.textContent)?.[0];
    if (!parent.type.spec.code || !empty || !end || $from.parentOffset !== parent.content.size) return false;
    const after = $from.after();
    tr.insert(after, nodes.paragraph.create()).setSelection(TextSelection.create(tr.doc, after + 1));
    dispatch?.(tr.delete($from.pos - end.length, $from.pos).scrollIntoView());
    return true;
};

const leaveEmptyItem: Command = (state, dispatch) => {
    const { $from, empty } = state.selection;
    const isEmpty = empty && !$from.parent.content.size && $from.node(-1)?.type === nodes.item;
    return isEmpty && liftListItem(nodes.item)(state, dispatch);
};

const nextItem: Command = (state, dispatch) => {
    const item = around(state, nodes.item);
    if (!item || item.depth !== state.selection.$from.depth - 1) return false;
    return splitListItem(nodes.item, { checked: item.node.attrs.checked === null ? null : false })(state, dispatch);
};

/** An empty line at the end of a quote exits it. */
const leaveQuote: Command = ({ selection: { $from, empty }, tr }, dispatch) => {
    const { parent, parentOffset, depth } = $from;
    if (!empty || $from.node(-1)?.type !== nodes.quote || parentOffset !== parent.content.size) return false;
    if ($from.indexAfter(-1) !== $from.node(-1).childCount) return false;
    const isBreak = parent.lastChild?.type === nodes.lineBreak;
    if (parent.content.size && !isBreak) return false;
    const isAlone = !isBreak && $from.node(-1).childCount === 1;
    const after = $from.after(depth - 1);
    tr.insert(after, nodes.paragraph.create()).setSelection(TextSelection.create(tr.doc, after + 1));
    if (isBreak) tr.delete($from.pos - 1, $from.pos);
    else tr.delete(...(isAlone ? ([$from.before(-1), after] as const) : ([$from.before(), $from.after()] as const)));
    dispatch?.(tr.scrollIntoView());
    return true;
};

const leaveHeading: Command = (state, dispatch) =>
    state.selection.$from.parent.type === nodes.heading && splitBlock(state, dispatch);

const breakWords: Command = ({ tr }, dispatch) => {
    dispatch?.(tr.replaceSelectionWith(nodes.lineBreak.create()).scrollIntoView());
    return true;
};

/** Inserts a line that continues the current block. */
export const breakLine = chainCommands(
    fenced,
    tabled,
    lineAcross,
    leaveCode,
    newlineInCode,
    leaveEmptyItem,
    nextItem,
    leaveQuote,
    leaveHeading,
    breakWords,
);

/** At the start of a formatted block, Backspace first removes the format. */
export const becomePlain: Command = (state, dispatch, view) => {
    const { $from, empty } = state.selection;
    if (!empty || $from.parentOffset > 0) return false;
    if ($from.parent.type !== nodes.paragraph) return setBlockType(nodes.paragraph)(state, dispatch, view);
    if ($from.index(-1) > 0) return false;
    const outer = $from.depth > 1 ? $from.node(-1).type : null;
    if (outer === nodes.item) return liftListItem(nodes.item)(state, dispatch, view);
    return outer === nodes.quote && outOf($from.depth - 1)(state, dispatch, view);
};

/** Selects all text instead of the document node, because formats need a block at each end. */
export const selectWords: Command = ({ doc, tr }, dispatch) => {
    const [first, last] = [Selection.atStart(doc), Selection.atEnd(doc)];
    dispatch?.(tr.setSelection(TextSelection.between(first.$from, last.$to)));
    return true;
};

/** Adds an empty paragraph when the caret moves past the first or last block. */
export const leaveBlock =
    (side: -1 | 1): Command =>
    (state, dispatch, view) => {
        const { $head, empty } = state.selection;
        const edge = side < 0 ? state.doc.firstChild : state.doc.lastChild;
        const isThere = $head.depth > 0 && $head.index(0) === (side < 0 ? 0 : state.doc.childCount - 1);
        if (!empty || !isThere || edge?.type === nodes.paragraph) return false;
        if (view && !view.endOfTextblock(side < 0 ? "up" : "down")) return false;
        const isLast = side < 0 ? $head.parentOffset === 0 : $head.end() + $head.depth === state.doc.content.size;
        if (!isLast) return false;
        const at = side < 0 ? 0 : state.doc.content.size;
        const tr = state.tr.insert(at, nodes.paragraph.create());
        dispatch?.(tr.setSelection(TextSelection.create(tr.doc, at + 1)).scrollIntoView());
        return true;
    };
