import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { Suggester } from "./suggester.ts";
import { textareaField } from "./textarea-field.ts";

beforeEach(() => {
    vi.useFakeTimers();
    // The field then sets its value itself.
    document.execCommand = () => false;
});
afterEach(() => vi.useRealTimers());

/** A field that knows Anatol, and whose server also has Ana and Priya and answers after `latency`. */
function fieldWith(latency: number) {
    const area = document.body.appendChild(document.createElement("textarea"));
    const sent: string[] = [];
    const called = (names: string[], query: string) =>
        names.filter((name) => name.startsWith(query)).map((key) => ({ key, words: `@${key} `, icon: "", label: key }));
    const field = textareaField(area, () => suggester.look());
    const suggester: Suggester = new Suggester(
        () => field,
        ({ query }) => ({
            now: called(["anatol"], query),
            later: () => new Promise((done) => setTimeout(done, latency, called(["ana", "anatol", "priya"], query))),
        }),
    );
    area.addEventListener("keydown", (event) => {
        if (suggester.takes(event)) return event.preventDefault();
        if (event.key !== "Enter") return;
        sent.push(area.value);
        field.put("");
    });
    area.focus();
    const type = async (keys: Iterable<string>, pause: number) => {
        for (const letter of keys) {
            const key = { "\n": "Enter", "\t": "Tab" }[letter] ?? letter;
            const isFree = area.dispatchEvent(new KeyboardEvent("keydown", { key, cancelable: true }));
            if (isFree && key.length === 1) field.type(key);
            await vi.advanceTimersByTimeAsync(pause);
        }
        await vi.advanceTimersByTimeAsync(20_000);
    };
    return { area, sent, type };
}

const PACES = [0, 40, 200, 1_000].flatMap((pause) => [0, 250, 3_000].map((latency) => [pause, latency] as const));

test.each(PACES)("keys %i ms apart give the same result at %i ms latency", async (pause, latency) => {
    const { area, sent, type } = fieldWith(latency);
    await type("thanks @priya\n@ana\nand @pr\tgo\n@nobody\nnext", pause);
    expect(sent).toEqual(["thanks @priya", "@ana and @priya go", "@nobody"]);
    expect(area.value).toBe("next");
});

test("Enter uses local suggestions when the server times out", async () => {
    const { area, type } = fieldWith(60_000);
    await type("@anat\nhi", 40);
    expect(area.value).toBe("@anatol hi");
});

test("item that was selected with the arrows is taken at once", async () => {
    const { area, type } = fieldWith(250);
    await type([..."@ana", "ArrowDown", "\n"], 0);
    expect(area.value).toBe("@anatol ");
});
