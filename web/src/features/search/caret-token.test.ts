import { expect, test } from "vitest";
import { filterIn, tokenAt } from "./caret-token.ts";

test("caret token ends at unquoted spaces", () => {
    expect(tokenAt("high ti", 7)).toEqual({ from: 5, to: 7, text: "ti" });
    expect(tokenAt("high tide low", 7).text).toBe("tide");
    expect(tokenAt("high ", 5).text).toBe("");
    expect(tokenAt('tide in:"Boat sh', 16).text).toBe('in:"Boat sh');
    expect(tokenAt('"high tide" lo', 14).text).toBe("lo");
});

test("filter is recognised with or without a value", () => {
    expect(filterIn("from:")).toEqual({ operator: "from", prefix: "", isExcluded: false });
    expect(filterIn('-in:"#Bóat sh')).toEqual({ operator: "in", prefix: "boat sh", isExcluded: true });
    expect(["tide", "https://a", "form:ana"].map(filterIn)).toEqual([null, null, null]);
});
