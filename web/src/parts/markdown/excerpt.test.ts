import { expect, test } from "vitest";
import { excerptOf } from "./excerpt.ts";

test("spoiler stays covered when it runs far past the end of the excerpt", () => {
    const excerpt = excerptOf(`So: ||${"butler ".repeat(600)}end||`);
    expect(excerpt).toMatch(/^So: /);
    expect(excerpt).not.toContain("butler");
});
