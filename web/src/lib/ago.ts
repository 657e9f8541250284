import type { Timestamp } from "@hubbub/sdk";
import { client } from "./client.ts";
import { locale } from "./text/language.ts";

/** "3 minutes ago", by the server's clock, since that is where most timestamps come from. */
export function agoOf(ts: Timestamp | number, now = client.serverNow()): string {
    const seconds = (new Date(ts).getTime() - now) / 1000;
    const steps = [
        [60, "second"],
        [3600, "minute"],
        [86_400, "hour"],
        [2_592_000, "day"],
        [31_536_000, "month"],
        [Number.POSITIVE_INFINITY, "year"],
    ] as const;
    const at = steps.findIndex(([limit]) => Math.abs(seconds) < limit);
    const [, unit] = steps[at] ?? [0, "year"];
    const size = at > 0 ? (steps[at - 1]?.[0] ?? 1) : 1;
    return new Intl.RelativeTimeFormat(locale(), { numeric: "auto" }).format(Math.round(seconds / size), unit);
}
