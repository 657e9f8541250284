import { expect, test } from "vitest";
import { type Names, toShown, toSource, unknownNames } from "./names.ts";

const people = new Map([
    ["ada", "0AXT000000001"],
    ["b.bob", "0AXT000000002"],
]);
const names: Names = {
    userOf: (name) => people.get(name),
    nameOf: (id) => [...people].find(([, known]) => known === id)?.[0],
    rooms: [
        { id: "0AXT000000003", name: "old" },
        { id: "0AXT000000004", name: "Old Desk" },
    ],
};

test("mentions round-trip between names and ids", () => {
    const cases = [
        ["@ada, see #old", "<@0AXT000000001>, see <#0AXT000000003>"],
        ["(@b.bob)", "(<@0AXT000000002>)"],
        ["#Old Desk is here", "<#0AXT000000004> is here"],
        [
            "me@ada.example a#old ##old @adam @nobody @everyone #older",
            "me@ada.example a#old ##old @adam @nobody @everyone #older",
        ],
        ["https://a.example?u=@ada a.example/?u=@ada,#old", "https://a.example?u=@ada a.example/?u=@ada,#old"],
        ["`@ada` and\n```\n#old\n```", "`@ada` and\n```\n#old\n```"],
    ];
    for (const [shown = "", source = ""] of cases) {
        expect(toSource(shown, names)).toBe(source);
        expect(toShown(source, names)).toBe(shown);
    }
    expect(toSource("@ADA. Good.", names)).toBe("<@0AXT000000001>. Good.");
    expect(toShown("<@0AXT000000009>", names)).toBe("<@0AXT000000009>");
});

test("unknown names are looked up once, except in code", () => {
    expect(unknownNames("@ada, @Priya. @priya @everyone `@types` me@example.org", names)).toEqual(["priya"]);
});
