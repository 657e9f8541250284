import { expect, test } from "vitest";
import { type Change, coded, continued, linked, linkedTo, marked, prefixed } from "./edits.ts";

/** Changes a text in which `[` and `]` stand for the selection, and `|` for a caret. */
function after(change: Change, text: string): string {
    const caret = text.indexOf("|");
    const from = caret < 0 ? text.indexOf("‹") : caret;
    const to = caret < 0 ? text.indexOf("›") - 1 : caret;
    const next = change({ text: text.replace(/[|‹›]/g, ""), from, to });
    const { text: words } = next;
    if (next.from === next.to) return `${words.slice(0, next.from)}|${words.slice(next.from)}`;
    return `${words.slice(0, next.from)}‹${words.slice(next.from, next.to)}›${words.slice(next.to)}`;
}

test("inline formats toggle around the selection", () => {
    expect(after(marked("**"), "a ‹bold › word")).toBe("a **‹bold›**  word");
    expect(after(marked("**"), "a **‹bold›** word")).toBe("a ‹bold› word");
    expect(after(marked("*"), "a **‹bold›** word")).toBe("a ***‹bold›*** word");
    expect(after(marked("*"), "a ***‹bold›*** word")).toBe("a **‹bold›** word");
    expect(after(marked("~~"), "|")).toBe("~~|~~");
});

test("code of several lines becomes a block", () => {
    expect(after(coded, "see ‹a› b")).toBe("see `‹a›` b");
    expect(after(coded, "see ‹a\nb› c")).toBe("see \n```\n‹a\nb›\n```\n c");
});

test("inserted link selects its missing part", () => {
    expect(after(linked, "the ‹docs›")).toBe("the [docs](https://|)");
    expect(after(linked, "‹https://example.org›")).toBe("[|](https://example.org)");
    expect(after(linkedTo("https://example.org"), "the ‹docs›.")).toBe("the [docs](https://example.org)|.");
});

test("lines are quoted and unquoted together", () => {
    expect(after(prefixed("> "), "a\nb‹b\nc›c")).toBe("a\n> b‹b\n> c›c");
    expect(after(prefixed("> "), "a\n> b‹b\n> c›c")).toBe("a\nb‹b\nc›c");
    expect(after(prefixed("- "), "|")).toBe("- |");
    expect(after(prefixed("- "), "- |")).toBe("|");
});

test("Enter continues a list until an item is empty", () => {
    expect(after(continued, "- a|")).toBe("- a\n- |");
    expect(after(continued, "  9. a|b")).toBe("  9. a\n  10. |b");
    expect(after(continued, "- [x] a|")).toBe("- [x] a\n- [ ] |");
    expect(after(continued, "- a\n- |")).toBe("- a\n|");
    expect(after(continued, "> a|")).toBe("> a\n> |");
    expect(after(continued, "a|b")).toBe("a\n|b");
});
