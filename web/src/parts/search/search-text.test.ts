import { expect, test } from "vitest";
import { hasWords, placeIn, readQuery, takeFilters, writeQuery } from "./search-text.ts";

const read = (text: string) => writeQuery(readQuery(text));

test("filters are deduplicated and precede the words", () => {
    const query = readQuery('tides from:@Ana  in:"Boat shed" -has:link FROM:ana rising');
    expect(query.filters).toEqual([
        { operator: "from", value: "Ana", isExcluded: false },
        { operator: "in", value: "Boat shed", isExcluded: false },
        { operator: "has", value: "link", isExcluded: true },
    ]);
    expect(query.words).toBe("tides  rising");
    expect(writeQuery(query)).toBe('from:Ana in:"Boat shed" -has:link tides  rising');
});

test("quoted, incomplete and unknown operators are text", () => {
    for (const text of ['"from:ana"', "from:", 'in:""', "https://example.org", "a-from:b", "-", '"open', "x:y"]) {
        expect(readQuery(text), text).toEqual({ filters: [], words: text });
    }
});

test("OR is dropped between filters and kept between words", () => {
    expect(read("from:ana OR from:yuki tides OR flood")).toBe("from:ana from:yuki tides OR flood");
});

test("filter at the caret stays text", () => {
    expect(takeFilters("from:an", 7)).toEqual({ filters: [], words: "from:an", caret: 7 });
    const taken = takeFilters("tides from:ana rising", 15);
    expect(taken).toMatchObject({ words: "tides rising", caret: 6 });
    expect(taken.filters).toHaveLength(1);
});

test("query offset maps to its filter or words", () => {
    const query = readQuery("from:ana 🦦 tides OR");
    expect(writeQuery(query)).toBe("from:ana 🦦 tides OR");
    expect(placeIn(query, [0, 8])).toEqual({ filter: query.filters[0] });
    // The otter is one character for the server, and two units here.
    expect(placeIn(query, [17, 19])).toEqual({ from: 9, to: 11 });
});

test("excluded words do not count for ranking", () => {
    expect([hasWords(readQuery("from:ana -flood")), hasWords(readQuery("flood"))]).toEqual([false, true]);
});
