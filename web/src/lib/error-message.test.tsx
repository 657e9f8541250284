import { Refusal } from "@hubbub/sdk";
import { afterEach, expect, test } from "vitest";
import { errorMessage } from "./error-message.ts";
import { chooseLanguage } from "./text/language.ts";

afterEach(() => chooseLanguage("en"));

test.each([
    [
        "this community's rule “No coins” does not allow this text",
        "Die Regel „No coins“ dieser Community erlaubt diesen Text nicht.",
    ],
    [
        "the rule “No coins” of Club does not allow this text",
        "Die Regel „No coins“ von Club erlaubt diesen Text nicht.",
    ],
    ["in other words", "In other words."],
])("automod's refusal on a German page: %s", async (message, shown) => {
    await chooseLanguage("de");
    expect(errorMessage(new Refusal({ code: "blocked_by_automod", message }))).toBe(shown);
});
