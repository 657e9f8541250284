import { expect, test } from "vitest";
import { find, isCertain } from "./quick-search.ts";

const named = (name: string, weight = 1) => ({ name, weight });
const namesOf = (query: string, ...targets: ReturnType<typeof named>[]) =>
    find(targets, query, 10).map(({ name }) => name);

test("prefix match ranks above substring match", () => {
    expect(namesOf("gen", named("oxygen"), named("general"), named("next generation"))).toEqual([
        "general",
        "next generation",
        "oxygen",
    ]);
});

test("matches ignore accents and accept parts and subsequences", () => {
    expect(namesOf("tomas", named("Tomás Rey"))).toEqual(["Tomás Rey"]);
    expect(namesOf("rey to", named("Tomás Rey"))).toEqual(["Tomás Rey"]);
    expect(namesOf("btsh", named("boat-shed"))).toEqual(["boat-shed"]);
    expect(namesOf("xyz", named("boat-shed"))).toEqual([]);
});

test("empty query lists the likeliest entries first", () => {
    expect(namesOf("", named("old", 1), named("recent", 20), named("never", 0))).toEqual(["recent", "old"]);
});

test("contacts rank above strangers, then imported authors", () => {
    const people = [
        { name: "Yuki Abe", weight: 10, standing: "imported" as const },
        { name: "Yuki Ito", weight: 10 },
        { name: "Tanaka Yuki", weight: 1, standing: "familiar" as const },
    ];
    expect(namesOf("yuki", ...people)).toEqual(["Tanaka Yuki", "Yuki Ito", "Yuki Abe"]);
});

test("name match ranks above a fuzzy match on a contact", () => {
    const familiar = { name: "Yuki Tanaka", weight: 27, standing: "familiar" as const };
    expect(namesOf("ana", familiar, named("Ana Ferreira", 3))).toEqual(["Ana Ferreira", "Yuki Tanaka"]);
    expect([isCertain("ana", familiar), isCertain("tan", familiar)]).toEqual([false, true]);
});

test("@username matches one person", () => {
    const familiar = { name: "Samantha", words: "samantha", weight: 27, standing: "familiar" as const };
    const stranger = { name: "S. Okafor", words: "sam", weight: 3 };
    expect(namesOf("sam", familiar, stranger)).toEqual(["Samantha", "S. Okafor"]);
    expect(namesOf("@sam", familiar, stranger)).toEqual(["S. Okafor", "Samantha"]);
    expect(isCertain("@sam", familiar)).toBe(false);
});
