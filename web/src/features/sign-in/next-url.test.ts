import { expect, test } from "vitest";
import { nextUrl, withNext } from "./next-url.ts";

test("sign-in redirects to the requested page, never off-site", () => {
    expect(nextUrl("?next=%2Frooms%2FA%2F12")).toBe("/rooms/A/12");
    expect(["", "?next=https://evil.example", "?next=//evil.example", "?next=/%5Cevil.example"].map(nextUrl)).toEqual([
        "/",
        "/",
        "/",
        "/",
    ]);
    expect(withNext("/register", "/rooms/A")).toBe("/register?next=%2Frooms%2FA");
    expect(withNext("/register", "/")).toBe("/register");
});
