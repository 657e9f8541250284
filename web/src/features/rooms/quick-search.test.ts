import { expect, test } from "vitest";
import { find, isCertain } from "./quick-search.ts";

const named = (name: string, weight = 1) => ({ name, weight });
const namesOf = (query: string, ...targets: ReturnType<typeof named>[]) =>
    find(targets, query, 10).map(({ name }) => name);

test("a name that begins so comes before one that has it inside", () => {
    expect(namesOf("gen", named("oxygen"), named("general"), named("next generation"))).toEqual([
        "general",
        "next generation",
        "oxygen",
    ]);
});

test("finds without accents, by parts, and by letters in order", () => {
    expect(namesOf("tomas", named("Tomás Rey"))).toEqual(["Tomás Rey"]);
    expect(namesOf("rey to", named("Tomás Rey"))).toEqual(["Tomás Rey"]);
    expect(namesOf("btsh", named("boat-shed"))).toEqual(["boat-shed"]);
    expect(namesOf("xyz", named("boat-shed"))).toEqual([]);
});

test("without a word the likeliest come first", () => {
    expect(namesOf("", named("old", 1), named("recent", 20), named("never", 0))).toEqual(["recent", "old"]);
});

test("somebody one talks with comes before a stranger, and a stranger before an imported author", () => {
    const people = [
        { name: "Yuki Abe", weight: 10, standing: "imported" as const },
        { name: "Yuki Ito", weight: 10 },
        { name: "Tanaka Yuki", weight: 1, standing: "familiar" as const },
    ];
    expect(namesOf("yuki", ...people)).toEqual(["Tanaka Yuki", "Yuki Ito", "Yuki Abe"]);
});

test("letters inside a familiar name do not beat the person who is called so", () => {
    const familiar = { name: "Yuki Tanaka", weight: 27, standing: "familiar" as const };
    expect(namesOf("ana", familiar, named("Ana Ferreira", 3))).toEqual(["Ana Ferreira", "Yuki Tanaka"]);
    expect([isCertain("ana", familiar), isCertain("tan", familiar)]).toEqual([false, true]);
});

test("a username with its @ names one person", () => {
    const familiar = { name: "Samantha", words: "samantha", weight: 27, standing: "familiar" as const };
    const stranger = { name: "S. Okafor", words: "sam", weight: 3 };
    expect(namesOf("sam", familiar, stranger)).toEqual(["Samantha", "S. Okafor"]);
    expect(namesOf("@sam", familiar, stranger)).toEqual(["S. Okafor", "Samantha"]);
    expect(isCertain("@sam", familiar)).toBe(false);
});
