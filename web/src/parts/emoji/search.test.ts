import { expect, test } from "vitest";
import { emojiList } from "./list.ts";
import { findEmoji } from "./search.ts";
import { withTone } from "./tones.ts";

const find = (query: string) => findEmoji(query, 8).map(({ emoji }) => emoji);

test("emoji are found by name, partial name and keyword", () => {
    expect(find("wave")[0]).toBe("👋");
    expect(find("+1")[0]).toBe("👍");
    expect(find("heart eyes")).toContain("😍");
    expect(find("hello")).toContain("👋");
    expect(find("no such thing")).toEqual([]);
    expect(find("  ")).toEqual([]);
});

test("skin tone modifier is placed as Unicode specifies", () => {
    const tone = (name: string) => withTone(emojiList.find(({ names }) => names.includes(name)) as never, 3);
    expect([tone("wave"), tone("v"), tone("woman_technologist"), tone("rocket")]).toEqual([
        "👋🏽",
        "✌🏽",
        "👩🏽‍💻",
        "🚀",
    ]);
});
