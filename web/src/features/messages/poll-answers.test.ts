import { expect, test } from "vitest";
import { faultIn, linesOf, withSpareRow } from "./poll-answers.ts";

test("there is a row for the next answer until there are ten", () => {
    expect(withSpareRow([])).toEqual(["", ""]);
    expect(withSpareRow(["a", "b"])).toEqual(["a", "b", ""]);
    expect(withSpareRow([..."abcdefghij"])).toHaveLength(10);
});

test("a pasted list loses its bullets, but not its numbers' signs", () => {
    expect(linesOf("- Noon\r\n\n2. Dusk\n-5 °C\n1.5 m")).toEqual(["Noon", "Dusk", "-5 °C", "1.5 m"]);
});

test("a fault names its row", () => {
    expect(faultIn(["Noon", " ", ""])).toEqual({ at: 1, fault: "tooFew" });
    expect(faultIn(["Noon", "", "noon "])).toEqual({ at: 2, fault: "repeated" });
    expect(faultIn(["a".repeat(101), "b"])).toEqual({ at: 0, fault: "tooLong" });
    expect(faultIn(["Noon", "", "Dusk", ""])).toBeNull();
});
