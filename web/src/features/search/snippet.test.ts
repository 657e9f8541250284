import { expect, test } from "vitest";
import { type Ranges, snippetOf } from "./snippet.ts";

/** The snippet for a search for `words`, as one line with brackets around the matches. */
function shown(text: string, ...words: string[]): string {
    const letters = [...text];
    const found: [number, number][] = [];
    for (const word of words) {
        const length = [...word].length;
        for (let at = 0; at < letters.length; at++) {
            if (letters.slice(at, at + length).join("") === word) found.push([at, at + length]);
        }
    }
    return draw(
        text,
        found.sort(([one], [other]) => one - other),
    );
}

const draw = (text: string, found: Ranges) =>
    snippetOf(text, found)
        .map(({ kind, text, isFound }) => {
            const words = kind === "words" || kind === "code" ? text : `<${kind}>`;
            return isFound ? `[${words}]` : words;
        })
        .join("");

test("stripping markup keeps highlights aligned", () => {
    expect(shown("Good **morning**, 🦦! See `morning.py` and *mornings*", "morning")).toBe(
        "Good [morning], 🦦! See [morning].py and [morning]s",
    );
    expect(shown("[the tides](https://example.org/tides) rise", "tides")).toBe("the [tides] rise");
    expect(shown("see https://example.org/tides.", "tides")).toBe("see https://example.org/[tides].");
});

test("lines stay separate", () => {
    expect(shown("# Ropes\n\n> long\n> ropes\n\n- blue ropes\n- red\n\n```sh\nls ropes\n```", "ropes")).toBe(
        "Ropes\nlong\n[ropes]\nblue [ropes]\nred\nls [ropes]",
    );
    expect(shown("| a | b |\n|---|---|\n| tides | x |", "tides")).toContain("[tides]");
});

test("mentions are kept for lookup, and spoilers stay hidden", () => {
    expect(shown("<@0AWXJ91Y80400> wrote ||the gardener|| :wave:", "gardener")).toBe("<user> wrote <spoiler> <emoji>");
});

test("long message shows the part with the most matches", () => {
    const filler = "nothing of note here ".repeat(30);
    const snippet = shown(`ropes ${filler}blue ropes and more ropes ${filler}`, "ropes");
    expect(snippet).toMatch(/^….*blue \[ropes\] and more \[ropes\].*…$/);
    expect(snippet.length).toBeLessThan(260);
});

test("message without spaces or matches is still truncated", () => {
    for (const text of ["x".repeat(8_000), "🦦".repeat(4_000), "a ".repeat(4_000)]) {
        const snippet = draw(text, []);
        expect(snippet.length).toBeLessThan(260);
        expect(snippet.isWellFormed()).toBe(true);
    }
});
