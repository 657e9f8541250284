import { expect, test } from "vitest";
import { accountName, charsLeft, inviteCode, isAccountName, isReserved } from "./account-rules.ts";

test("usernames are lower case, with 3 to 32 plain characters", () => {
    expect(accountName(" Ada.L ")).toBe("ada.l");
    expect(["ada", "a-b_c.9", "a".repeat(32)].every(isAccountName)).toBe(true);
    expect(["ab", "Ada", "a b", "é-tude", "a".repeat(33)].some(isAccountName)).toBe(false);
});

test("broadcast mention names are reserved", () => {
    expect(["everyone", " Here ", "@everyone", "here."].every(isReserved)).toBe(true);
    expect(["hereward", "not-here", "everyone2", ""].some(isReserved)).toBe(false);
});

test("password length counts characters, not code units", () => {
    expect([charsLeft(""), charsLeft("123456789"), charsLeft("🙂🙂🙂🙂🙂🙂🙂🙂🙂🙂")]).toEqual([10, 1, 0]);
    expect(charsLeft("e\u0301".repeat(6))).toBe(4);
});

test("invite is parsed from a code or a link", () => {
    expect(inviteCode(" ecknp64cfnam ")).toBe("ecknp64cfnam");
    expect(inviteCode("https://chat.example.org/invite/ecknp64cfnam?x=1")).toBe("ecknp64cfnam");
});
