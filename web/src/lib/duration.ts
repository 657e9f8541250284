import { locale } from "./text/language.ts";

export const MINUTE = 60;
export const HOUR = 60 * MINUTE;
export const DAY = 24 * HOUR;

const UNITS = [
    [DAY, "day"],
    [HOUR, "hour"],
    [MINUTE, "minute"],
] as const;

/** A number of seconds in the largest unit that divides it, such as "6 hours". */
export function durationOf(seconds: number): string {
    const [length, unit] = UNITS.find(([length]) => seconds % length === 0) ?? [1, "second"];
    return new Intl.NumberFormat(locale(), { style: "unit", unit, unitDisplay: "long" }).format(seconds / length);
}
