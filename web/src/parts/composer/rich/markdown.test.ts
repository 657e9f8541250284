// @vitest-environment node

import { readFileSync } from "node:fs";
import type { Mark, Node } from "prosemirror-model";
import { expect, test } from "vitest";
import { parse } from "@/parts/markdown/parse.ts";
import { open, read } from "./read.ts";
import { schema } from "./schema.ts";
import { markdownOf } from "./write.ts";

const corpus: string[] = JSON.parse(readFileSync("../protocol/tests/markdown.json", "utf8")).map(
    ({ text }: { text: string }) => text,
);

/** Seeded pseudo-random numbers from 0 to 1. */
function seeded(state: number): () => number {
    return () => {
        state = (Math.imul(state, 1_664_525) + 1_013_904_223) >>> 0;
        return state / 2 ** 32;
    };
}

const random = seeded(7);
const pick = <T>(list: readonly T[]): T => list[Math.floor(random() * list.length)] as T;
const several = <T>(most: number, make: () => T): T[] => Array.from({ length: 1 + random() * most }, make);

test("message syntax round-trips through the rich field", () => {
    for (const text of corpus) {
        const doc = open(text);
        if (doc) expect(parse(markdownOf(doc)), text).toEqual(parse(text));
    }
    // These stay in Markdown: a spoiler that ends in a space, a mark nested in itself, and a literal emoji name.
    const spaced = "||secret|| a ||the gardener did it. || c || d";
    expect(corpus.filter((text) => !open(text))).toEqual([spaced, "*(*inner*)*", "\\:wave:"]);
});

test("random texts round-trip or are not opened", () => {
    const texts = several(200, () => several(4, () => pick(corpus)).join(pick(["\n", " ", "\n\n", "", "\n> "])));
    const opened = texts.filter((text) => {
        const doc = open(text);
        if (doc) expect(parse(markdownOf(doc)), text).toEqual(parse(text));
        return doc;
    });
    expect(opened.length / texts.length).toBeGreaterThan(0.95);
});

test("serialising any document loses no text", () => {
    const SIGNS = [
        "a",
        "b c",
        " ",
        "*",
        "_",
        "**",
        "`",
        "~~",
        "||",
        "|",
        "# ",
        "- ",
        "1. ",
        "> ",
        "[x] ",
        "(",
        ")",
        ".",
    ];
    const MORE = ["\\", "!", "<", "[a](", "テ。", "é", "---", "```", "+", "3*4", "snake_case", "¯\\_(ツ)_/¯", "😀"];
    const names = ["strong", "emphasis", "strike", "spoiler", "code"] as const;
    const marks: Mark[] = names.map((name) => schema.mark(name));
    marks.push(schema.mark("link", { href: "https://example.org/a_b" }));
    const word = (): Node => {
        if (random() < 0.1) return schema.node("lineBreak");
        let held: readonly Mark[] = [];
        while (random() < 0.35) held = pick(marks).addToSet(held);
        return schema.text(several(3, () => pick([...SIGNS, ...MORE])).join(""), held);
    };
    const block = (depth: number): Node => {
        const kind = random();
        if (kind < 0.6 || depth > 2) return schema.node("paragraph", null, several(4, word));
        if (kind < 0.7) return schema.node("codeBlock", null, schema.text(pick(["a", "```", "- a\n  b", "> a"])));
        const blocks = several(2, () => block(depth + 1));
        if (kind < 0.8) return schema.node("quote", null, blocks);
        return schema.node("list", { start: pick([null, 9]) }, [
            schema.node("item", { checked: pick([null, true]) }, blocks),
            schema.node("item", null, [block(depth + 1)]),
        ]);
    };
    const wordsOf = (doc: Node) => doc.textBetween(0, doc.content.size, "").replace(/\s+/g, "");
    for (const doc of several(150, () =>
        schema.node(
            "doc",
            null,
            several(2, () => block(0)),
        ),
    )) {
        expect(wordsOf(read(markdownOf(doc))), String(doc)).toBe(wordsOf(doc));
    }
});

test("only significant punctuation is escaped", () => {
    const written = (text: string, ...marks: Mark[]) =>
        markdownOf(schema.node("doc", null, [schema.node("paragraph", null, [schema.text(text, marks)])]));
    for (const text of [
        "3 * 4 * 5",
        "snake_case",
        "it's 5*3",
        "a | b",
        "#general",
        "¯\\_(ツ)_/¯",
        "https://a.org/b_c_d",
        "C:\\Users\\.ssh\\config",
        "\\d+\\.\\d+",
        "\\\\server\\share\\",
        ">50% of us",
    ]) {
        expect(written(text)).toBe(text);
    }
    expect(written("*a*")).toBe("\\*a\\*");
    expect(written("*a* [b] <c> d\\.e")).toBe("\\*a\\* [b] <c> d\\.e");
    expect(written("# a")).toBe("\\# a");
    expect(written("1. a")).toBe("1\\. a");
    expect(written("`a`")).toBe("\\`a\\`");
    expect(written("> a")).toBe("\\> a");
    expect(written(" a ", schema.mark("strong"))).toBe(" **a** ");
});
