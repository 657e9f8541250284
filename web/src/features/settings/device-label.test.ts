import { expect, test } from "vitest";
import { deviceLabel } from "./device-label.ts";

test("browsers are recognised by their user agent, even a truncated one", () => {
    const names = [
        "Mozilla/5.0 (X11; Linux x86_64) AppleWebKit/537.36 (KHTML, like Gecko) Chrome/140.0.0.0 Safari/537.36",
        "Mozilla/5.0 (Linux; Android 10; K) AppleWebKit/537.36 (KHTML, like Gecko) Chrome/140.0.0.0 Mobile Safari/537.36",
        "Mozilla/5.0 (X11; Linux x86_64; rv:140.0) Gecko/20100101 Firefo",
        "Mozilla/5.0 (X11; Linux x86_64) AppleWebKit/537.36 (KHTML, like ",
        "Mozilla/5.0 (iPhone; CPU iPhone OS 18_5 like Mac OS X) AppleWebK",
        "Firefox on Linux",
        "curl/8.5.0",
        "",
    ].map((agent) => deviceLabel(agent));
    expect(names).toEqual([
        { name: "Chrome on Linux", kind: "computer" },
        { name: "Chrome on Android", kind: "phone" },
        { name: "Firefox on Linux", kind: "computer" },
        { name: "Browser on Linux", kind: "computer" },
        { name: "Browser on iOS", kind: "phone" },
        { name: "Firefox on Linux", kind: "computer" },
        { name: "curl/8.5.0", kind: "program" },
        { name: "Unknown device", kind: "program" },
    ]);
});

test("current browser is labelled from its full user agent", () => {
    const agent =
        "Mozilla/5.0 (Windows NT 10.0; Win64; x64) AppleWebKit/537.36 (KHTML, like Gecko) Chrome/140 Safari/537.36";
    expect(deviceLabel(agent.slice(0, 64), agent).name).toBe("Chrome on Windows");
});
