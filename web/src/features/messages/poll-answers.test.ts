import { expect, test } from "vitest";
import { faultIn, linesOf, withSpareRow } from "./poll-answers.ts";

test("blank row is offered up to ten answers", () => {
    expect(withSpareRow([])).toEqual(["", ""]);
    expect(withSpareRow(["a", "b"])).toEqual(["a", "b", ""]);
    expect(withSpareRow([..."abcdefghij"])).toHaveLength(10);
});

test("pasted list loses bullets but keeps minus signs", () => {
    expect(linesOf("- Noon\r\n\n2. Dusk\n-5 °C\n1.5 m")).toEqual(["Noon", "Dusk", "-5 °C", "1.5 m"]);
});

test("validation error names its row", () => {
    expect(faultIn(["Noon", " ", ""])).toEqual({ at: 1, fault: "tooFew" });
    expect(faultIn(["Noon", "", "noon "])).toEqual({ at: 2, fault: "repeated" });
    expect(faultIn(["a".repeat(101), "b"])).toEqual({ at: 0, fault: "tooLong" });
    expect(faultIn(["Noon", "", "Dusk", ""])).toBeNull();
});
