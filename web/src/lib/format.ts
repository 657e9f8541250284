/** Dates and numbers in the reader's language and time zone. */

import type { Timestamp } from "@hubbub/sdk";
import { client } from "./client.ts";
import { text } from "./text/core.ts";
import { locale } from "./text/language.ts";

const formats = new Map<string, Intl.DateTimeFormat>();

function format(ts: Timestamp | number, name: string, options: Intl.DateTimeFormatOptions): string {
    const key = `${locale()} ${name}`;
    let made = formats.get(key);
    if (!made) {
        made = new Intl.DateTimeFormat(locale(), options);
        formats.set(key, made);
    }
    return made.format(new Date(ts));
}

/** Creating the first `Intl` formatter takes as long as drawing a room, so the most common formats avoid it. */
export function timeOf(ts: Timestamp, tag = locale()): string {
    const date = new Date(ts);
    const hours = date.getHours();
    const minutes = String(date.getMinutes()).padStart(2, "0");
    if (/^en(-US)?$/.test(tag)) return `${hours % 12 || 12}:${minutes} ${hours < 12 ? "AM" : "PM"}`;
    if (/^(en-GB|de(-DE)?)$/.test(tag)) return `${String(hours).padStart(2, "0")}:${minutes}`;
    return format(ts, "time", { timeStyle: "short" });
}
export const momentOf = (ts: Timestamp) => format(ts, "moment", { dateStyle: "full", timeStyle: "short" });
export const shortMomentOf = (ts: Timestamp) => format(ts, "shortMoment", { dateStyle: "medium", timeStyle: "short" });
export const shortDateOf = (ts: Timestamp) => format(ts, "short", { dateStyle: "medium" });

/** A date, with the year only if it is not the current one. */
export function dayOf(ts: Timestamp, now = Date.now()): string {
    const isThisYear = new Date(ts).getFullYear() === new Date(now).getFullYear();
    const day = { weekday: "long", day: "numeric", month: "long" } as const;
    return isThisYear ? format(ts, "day", day) : format(ts, "day of a year", { ...day, year: "numeric" });
}

export const isSameDay = (one: Timestamp, other: Timestamp): boolean =>
    new Date(one).toDateString() === new Date(other).toDateString();

const DAY_MS = 86_400_000;

/** A date as a heading, or "Today" or "Yesterday". */
export function dayLabel(ts: Timestamp, now = client.serverNow()): string {
    const at = (ms: number) => new Date(ms).toISOString();
    if (isSameDay(ts, at(now))) return text("messages.today");
    return isSameDay(ts, at(now - DAY_MS)) ? text("messages.yesterday") : dayOf(ts, now);
}

/** A short date such as "20 Apr 2020", or "Today" or "Yesterday". */
export function shortDayLabel(ts: Timestamp, now = client.serverNow()): string {
    const isRecent = [now, now - DAY_MS].some((ms) => isSameDay(ts, new Date(ms).toISOString()));
    return isRecent ? dayLabel(ts, now) : format(ts, "short day", { day: "numeric", month: "short", year: "numeric" });
}

export const numberOf = (value: number): string => new Intl.NumberFormat(locale()).format(value);
