import { expect, test } from "vitest";
import { localTimeIn } from "./local-time.ts";

test.each([
    ["Asia/Tokyo", "2025-01-15T20:00Z", "05:00", 8],
    ["Asia/Tokyo", "2025-07-15T20:00Z", "05:00", 7],
    ["Asia/Kathmandu", "2025-01-15T12:00Z", "17:45", 4.75],
    ["America/St_Johns", "2025-01-15T12:00Z", "08:30", -4.5],
    ["UTC", "2025-01-15T12:00Z", "12:00", -1],
    ["Europe/Paris", "2025-01-15T12:00Z", "13:00", 0],
])("in %s at %s it is %s, %d hours from Berlin", (zone, now, time, hoursAhead) => {
    expect(localTimeIn(zone, Date.parse(now), "de", "Europe/Berlin")).toEqual({ time, hoursAhead });
});

test("unknown zone has no time", () => {
    expect(localTimeIn("Moon/Tycho", 0, "en")).toBeNull();
});
