import { expect, test } from "vitest";
import { byMatch, type Person } from "./find-people.ts";

const person = (name: string, display: string, isImported = false): Person => ({
    id: name,
    name,
    display,
    avatar: null,
    created_at: "",
    isImported,
});

test("exact name comes first, and imported authors last", () => {
    const people = [
        person("sam-gitter", "Sam", true),
        person("samantha", "Anne Samantha"),
        person("sek", "Sam"),
        person("sam", "Zed"),
    ];
    expect(people.sort(byMatch("Sam")).map(({ name }) => name)).toEqual(["sam", "sek", "samantha", "sam-gitter"]);
});
