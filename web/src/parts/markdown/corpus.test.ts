// @vitest-environment node

import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { parse } from "./parse.ts";
import { codeRanges, verbatimRanges } from "./positions.ts";
import type { Block } from "./tree.ts";

interface Case {
    about: string;
    text: string;
    tree: Block[];
    mentions?: Partial<Mentions>;
}

interface Mentions {
    users: string[];
    roles: string[];
    everyone: boolean;
}

/** The server reads the mentions out of the same texts. */
const corpus: Case[] = JSON.parse(readFileSync("../protocol/tests/markdown.json", "utf8"));

/** Collects all mentions in a tree. */
function mentionsIn(node: unknown, found: Mentions = { users: [], roles: [], everyone: false }): Mentions {
    if (typeof node !== "object" || node === null) return found;
    const { type, id = "" } = node as { type?: string; id?: string };
    if (type === "user" && !found.users.includes(id)) found.users.push(id);
    if (type === "role" && !found.roles.includes(id)) found.roles.push(id);
    if (type === "everyone") found.everyone = true;
    for (const child of Object.values(node)) mentionsIn(child, found);
    return found;
}

test.each([...new Set(corpus.map(({ about }) => about))])("%s", (about) => {
    for (const { text, tree, mentions } of corpus.filter((one) => one.about === about)) {
        expect(parse(text), text).toEqual(tree);
        expect(mentionsIn(tree), text).toEqual({ users: [], roles: [], everyone: false, ...mentions });
    }
});

test("code spans report their source positions", () => {
    const text = "> a `b\n> c` d\n\n- ```\n  e\n  ```\n`` f` ``";
    expect(codeRanges(text).map(([from, to]) => text.slice(from, to))).toEqual(["`b\n> c`", "e", "`` f` ``"]);
});

test("URLs report their source positions", () => {
    const text = "> https://a.example/?u=@ada, @bob\n\n[@eve](https://b.example/-#tides) `c`";
    expect(verbatimRanges(text).map(([from, to]) => text.slice(from, to))).toEqual([
        "https://a.example/?u=@ada",
        "](https://b.example/-#tides)",
        "`c`",
    ]);
});

test("random markup parses without error", () => {
    const signs = [
        ..."*_~|`[](){}<>@#:!\\-+=.&\"'/ \t\n\r\u200d\ufe0f\u202e\ud83d\ude00é漢",
        "```",
        "- [ ] ",
        "1. ",
        "https://a.b/",
        ":wave:",
    ];
    let seed = 20261220;
    const random = (below: number) => {
        seed = (Math.imul(seed, 1_103_515_245) + 12_345) >>> 0;
        return Math.floor((seed / 2 ** 32) * below);
    };
    for (let texts = 0; texts < 1_000; texts++) {
        const pieces = Array.from({ length: random(40) }, () =>
            random(4) ? signs[random(signs.length)] : corpus[random(corpus.length)]?.text.slice(random(20), random(60)),
        );
        const text = pieces.join("");
        expect(() => parse(text), JSON.stringify(text)).not.toThrow();
    }
});

/** Compares the CPU time of one long text with that of eight short ones, so other load on the machine has no effect. */
test("pathological input parses in linear time", () => {
    const parts = [
        "`",
        "**a ",
        "*_a ",
        "[",
        "[a](https://b",
        "~~a||",
        "- ",
        "- a\n",
        "a|b\n",
        "<",
        "a@",
        "\\",
        "\\*",
        "\\[a\\](",
        "\\# ",
        "https://a“",
        ",@here",
        "> \n",
        "``` \n",
    ];
    const timeOf = (parse: () => void) => {
        const before = process.cpuUsage();
        parse();
        return process.cpuUsage(before).user / 1_000;
    };
    let [short, long] = [0, 0];
    for (const part of parts) {
        const text = part.repeat(1_000 / part.length);
        short += timeOf(() => {
            for (let times = 0; times < 8; times++) parse(text);
        });
        long += timeOf(() => parse(text.repeat(8)));
    }
    expect(long).toBeLessThan(4 * short + 100);
}, 60_000);
