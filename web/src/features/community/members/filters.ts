/** The filters of the members page. They are kept in the URL, so that other pages can link to a filtered list. */

import type { MemberQuery } from "@hubbub/sdk";
import { DAY, HOUR, MINUTE } from "@/lib/duration.ts";

export const SORTS = ["newest", "oldest", "name"] as const;
export const STATUSES = ["timedOut", "imported", "registered"] as const;
export const PERIODS = [
    ["lastMinutes", 10 * MINUTE],
    ["lastHour", HOUR],
    ["lastDay", DAY],
    ["lastWeek", 7 * DAY],
    ["lastMonth", 30 * DAY],
] as const;

/** An empty string means any. */
export interface Filters {
    q: string;
    sort: (typeof SORTS)[number];
    role: string;
    /** The name of a period, or a timestamp. */
    joined: string;
    status: (typeof STATUSES)[number] | "";
}

export const secondsOf = (period: string): number | undefined => PERIODS.find(([name]) => name === period)?.[1];

export function readFilters(search: string): Filters {
    const { q = "", sort, role = "", joined = "", status } = Object.fromEntries(new URLSearchParams(search));
    return {
        q,
        sort: SORTS.find((one) => one === sort) ?? "newest",
        role,
        joined: secondsOf(joined) || Date.parse(joined) ? joined : "",
        status: STATUSES.find((one) => one === status) ?? "",
    };
}

export function writeFilters(filters: Filters): string {
    const given = Object.entries({ ...filters, sort: filters.sort === "newest" ? "" : filters.sort }).filter(
        ([, value]) => value,
    );
    return given.length ? `?${new URLSearchParams(given)}` : "";
}

export const isFiltered = ({ q, role, joined, status }: Filters): boolean => !!(q.trim() || role || joined || status);

export function queryOf({ q, sort, role, joined, status }: Filters, now: number): MemberQuery {
    const seconds = secondsOf(joined);
    return {
        q: q.trim(),
        sort,
        role,
        joined_after: joined && new Date(seconds ? now - seconds * 1_000 : joined).toISOString(),
        timed_out: status === "timedOut" || undefined,
        imported: status === "imported" || (status === "registered" ? false : undefined),
    };
}
