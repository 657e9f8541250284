import { expect, it } from "vitest";
import { isQuiet } from "./quiet-hours.ts";

it.each([
    ["20:59", false],
    ["21:00", true],
    ["23:30", true],
    ["06:29", true],
    ["06:30", false],
])("quiet hours in Berlin at %s UTC: %s", (time, expected) => {
    const hours = { from: "22:00", to: "7:30", zone: "Europe/Berlin" };
    expect(isQuiet(hours, Date.parse(`2026-01-10T${time}:00Z`))).toBe(expected);
});
