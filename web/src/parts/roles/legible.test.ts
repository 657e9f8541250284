import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { legible, type Theme } from "./legible.ts";

const TOKENS = readFileSync("src/styles/tokens.css", "utf8");

const channelsOf = (hex: string) => [...Buffer.from(hex.slice(1), "hex")];

function luminanceOf(channels: number[]): number {
    const linear = (value: number) => (value <= 0.04045 ? value / 12.92 : ((value + 0.055) / 1.055) ** 2.4);
    return [0.2126, 0.7152, 0.0722].reduce((sum, weight, at) => sum + weight * linear((channels[at] ?? 0) / 255), 0);
}

/** Every surface of a theme, plain and under the strongest hover tint, and the backgrounds of highlighted messages. */
function backgroundsOf(theme: Theme): number[] {
    const token = (name: string) => {
        const [light, dark] = TOKENS.matchAll(new RegExp(`--${name}: (#\\w{6})`, "g"));
        const value = { light, dark }[theme]?.[1];
        if (!value) throw new Error(`no token --${name}`);
        return channelsOf(value);
    };
    const ink = token("ink-1");
    const surfaces = ["frame", "surface", "raised", "sunken"].map(token);
    const tinted = surfaces.map((surface) => surface.map((value, at) => value * 0.9 + (ink[at] ?? 0) * 0.1));
    return [...surfaces, ...tinted, token("mention-soft"), token("accent-soft")].map(luminanceOf);
}

test.each(["light", "dark"] as const)(
    "any colour has a contrast of 4.5:1 on every %s background",
    (theme) => {
        const backgrounds = backgroundsOf(theme);
        let worst = Number.POSITIVE_INFINITY;
        for (let short = 0; short <= 0xfff; short++) {
            const colour = `#${short.toString(16).padStart(3, "0").replace(/./g, "$&$&")}`;
            const name = luminanceOf(channelsOf(legible(colour, theme)));
            for (const behind of backgrounds) {
                worst = Math.min(worst, (Math.max(name, behind) + 0.05) / (Math.min(name, behind) + 0.05));
            }
        }
        expect(worst).toBeGreaterThanOrEqual(4.5);
    },
    30_000,
);

test("legible colour is kept, and another keeps its hue", () => {
    expect(legible("#0000ff", "light")).toBe("#0000ff");
    expect(legible("#ffff00", "dark")).toBe("#ffff00");
    expect(legible("#ffff00", "light")).toMatch(/^#(5.)\1(00)$/);
    expect(legible("#0000ff", "dark")).toMatch(/^#(a.)\1ff$/);
});
