import { expect, test } from "vitest";
import { shortDayLabel, timeOf } from "./format.ts";

test("time format matches the browser's", () => {
    for (const tag of ["en", "en-US", "en-GB", "de", "de-DE"]) {
        const format = new Intl.DateTimeFormat(tag, { timeStyle: "short" });
        for (let hour = 0; hour < 24; hour++) {
            const date = new Date(2026, 5, 1, hour, 7);
            expect(timeOf(date.toISOString(), tag)).toBe(format.format(date).replace(/\s/, " "));
        }
    }
});

test("short date omits the weekday and keeps Today", () => {
    const [then, now] = [new Date(2020, 3, 20, 12), new Date(2026, 5, 1, 12)];
    expect(shortDayLabel(then.toISOString(), now.getTime())).toBe("Apr 20, 2020");
    expect(shortDayLabel(now.toISOString(), now.getTime())).toBe("Today");
});
