import { applyTextCommand } from "@hubbub/sdk";
import { expect, test } from "vitest";
import { readInline } from "@/parts/markdown/inline.ts";

test.each([
    "waves",
    "greets <@0AXT000000001>",
    "is **very** late",
    "likes :tada:",
    "reads https://example.org/a",
    "runs `a_b`",
    "asks why?",
    "is _late_",
])("/me %s is in italics as a whole", (words) => {
    expect(readInline(applyTextCommand(`/me ${words} `))).toMatchObject([{ children: readInline(words) }]);
});

test("/me leaves further lines alone", () => {
    expect(applyTextCommand("/me packs:\n- boots")).toBe("_packs:_\n- boots");
});

test("/shrug survives Markdown parsing", () => {
    expect(readInline(applyTextCommand("/shrug"))).toEqual(["¯\\_(ツ)_/¯"]);
    expect(readInline(applyTextCommand("/shrug no idea"))).toEqual(["no idea ¯\\_(ツ)_/¯"]);
    expect(applyTextCommand("/shrug ```\nx\n```")).toMatch(/```\n¯/);
});

test.each(["/me", "/menu today", "/me/drafts", "say /shrug"])("%s is sent as it is", (text) => {
    expect(applyTextCommand(text)).toBe(text);
});
