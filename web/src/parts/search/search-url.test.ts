import { expect, test } from "vitest";
import { readSearch, searchPath, shownIn, withoutSearch } from "./search-url.ts";

test("search URL round-trips", () => {
    const text = 'from:ana "50 % + more" & #tides 🦦';
    const path = searchPath("R", text, "newest", { seq: 42 });
    expect(path).toMatch(/^\/rooms\/R\/search\/42\?q=from:ana\+/);
    expect(readSearch(path.split("?")[1] ?? "")).toEqual({ text, sort: "newest" });
    expect(searchPath("R", "")).toBe("/rooms/R/search");
});

test("closing the results keeps the open view", () => {
    expect(withoutSearch("/rooms/R/search")).toBe("/rooms/R");
    expect(withoutSearch("/rooms/R/search/42")).toBe("/rooms/R/42");
    expect(withoutSearch("/rooms/R/search/T/42")).toBe("/rooms/R/thread/T/42");
});

test("URL identifies the view beside the results", () => {
    expect(["/rooms/R/42", "/rooms/R/search/42", "/rooms/R/search/T/42"].map(shownIn)).toEqual([
        { seq: 42 },
        { seq: 42 },
        { seq: 42, thread: "T" },
    ]);
    expect(["/rooms/R", "/rooms/R/search", "/rooms/R/thread/T/42"].map(shownIn)).toEqual([
        undefined,
        undefined,
        undefined,
    ]);
});
