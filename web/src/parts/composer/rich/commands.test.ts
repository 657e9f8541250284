// @vitest-environment node

import { type Command, EditorState, Selection } from "prosemirror-state";
import { expect, test } from "vitest";
import type { Key } from "@/lib/text/text.ts";
import { becomePlain, breakLine, FORMATTING, heldIn, selectWords } from "./commands.ts";
import { read } from "./read.ts";
import { markdownOf } from "./write.ts";

/** The Markdown that results from typing and running `steps` at the end of `text`. */
function after(text: string, ...steps: (string | Command)[]): EditorState {
    const doc = read(text);
    let state = EditorState.create({ doc, selection: Selection.atEnd(doc) });
    for (const step of steps) {
        if (typeof step === "string") state = state.apply(state.tr.insertText(step));
        else step(state, (tr) => (state = state.apply(tr)));
    }
    return state;
}

const written = (...given: Parameters<typeof after>): string => markdownOf(after(...given).doc);
const format = (name: string) => FORMATTING[`composer.${name}` as Key] as Command;

test("new line continues its block, and an empty line exits it", () => {
    expect(written("a", breakLine, "b")).toBe("a\nb");
    expect(written("- a", breakLine, "b", breakLine, breakLine, "c")).toBe("- a\n- b\n\nc");
    expect(written("- [x] a", breakLine, "b")).toBe("- [x] a\n- [ ] b");
    expect(written("> a", breakLine, "b", breakLine, breakLine, "c")).toBe("> a\n> b\n\nc");
    expect(written("# a", breakLine, "b")).toBe("# a\nb");
    expect(written("```\na\n```", breakLine, breakLine, breakLine, breakLine, "b")).toBe("```\na\n```\nb");
});

test("typed Markdown prefixes start blocks", () => {
    expect(written("a", breakLine, "```js", breakLine, "b", breakLine, "```", breakLine, "c")).toBe(
        "a\n```js\nb\n```\nc",
    );
    expect(written("", "a | b", breakLine, "--|--", breakLine, "1 | 2")).toBe("a | b\n--|--\n1 | 2");
    expect(written("a", breakLine, "---", breakLine, "b")).toBe("a\n\n---\nb");
});

test("block formats toggle on the selected lines", () => {
    expect(written("a\nb", format("list"))).toBe("a\n- b");
    expect(written("a\nb", selectWords, format("list"))).toBe("- a\n- b");
    expect(written("a\nb", selectWords, format("list"), format("numbers"))).toBe("1. a\n2. b");
    expect(written("- a\n- b", selectWords, format("list"))).toBe("a\n\nb");
    expect(written("a\nb", format("quote"))).toBe("a\n> b");
    expect(written("> a", format("quote"))).toBe("a");
    expect(written("a\nb", selectWords, format("code"))).toBe("```\na\nb\n```");
    expect(written("a b", selectWords, format("strong"), format("emphasis"))).toBe("***a b***");
});

test("Backspace at a block's start removes its format first", () => {
    expect(written("- a", breakLine, becomePlain, "b")).toBe("- a\n\nb");
});

test("active formats follow the caret", () => {
    expect(heldIn(after("> - **a**"))).toEqual(["composer.strong", "composer.quote", "composer.list"]);
});
