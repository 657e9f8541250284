import { expect, test } from "vitest";
import { emojiNameOf } from "./name-from-file.ts";

test.each([
    ["Party Parrot (2).GIF", "party_parrot_2"],
    ["Grüße.v2.png", "grusse_v2"],
    ["猫.png", ""],
    [`${"a".repeat(40)}.png`, "a".repeat(32)],
])("%s suggests the name %j", (file, name) => {
    expect(emojiNameOf(file)).toBe(name);
});
