/** The suggested values of date filters. The server accepts many more formats. */

import { shortDateOf } from "@/lib/format.ts";
import { text } from "@/lib/text/text.ts";

export const TIMES = [
    "today",
    "yesterday",
    "this-week",
    "last-week",
    "this-month",
    "last-month",
    "this-year",
    "last-year",
] as const;

/** Localises values such as `2026-05-03` and `last-week`. Returns others unchanged. */
export function labelOfTime(value: string): string {
    const time = TIMES.find((one) => one === value.toLowerCase());
    if (time) return text(`search.time.${time}`);
    const [, day] = value.match(/^\d{4}-\d\d-(\d\d)$/) ?? [];
    const noon = `${value}T12:00:00`;
    // Leave invalid dates, such as 31 February, for the server to reject.
    return day && new Date(noon).getDate() === Number(day) ? shortDateOf(noon) : value;
}
