/** Calculates and formats the figures on the operator's pages. */

import type { Nodes } from "@hubbub/sdk";
import { locale } from "@/lib/text/language.ts";

export interface Sample {
    /** The sample's time, in milliseconds. */
    readonly at: number;
    readonly events: number;
    readonly deliveries: number;
}

/** Rates per second between two samples. A node that joined or restarted in between counts from the next sample. */
export function rateBetween(before: Nodes, now: Nodes): Sample | null {
    let [events, deliveries, known, at] = [0, 0, 0, 0];
    for (const node of now.items) {
        const last = before.items.find((one) => one.node === node.node);
        const seconds = last ? (Date.parse(node.at) - Date.parse(last.at)) / 1_000 : 0;
        if (!last || seconds <= 0 || node.appended < last.appended) continue;
        events += (node.appended - last.appended) / seconds;
        deliveries += Math.max(0, node.delivered - last.delivered) / seconds;
        known++;
        at = Math.max(at, Date.parse(node.at));
    }
    return known ? { at, events, deliveries } : null;
}

/** A node's CPU use between two samples, where 1 is one full core. */
export function coresBetween(before: Nodes | undefined, now: Nodes, node: number): number | null {
    const [last, next] = [before, now].map((nodes) => nodes?.items.find((one) => one.node === node));
    if (!last || !next) return null;
    const ms = Date.parse(next.at) - Date.parse(last.at);
    return ms > 0 && next.cpu_ms >= last.cpu_ms ? (next.cpu_ms - last.cpu_ms) / ms : null;
}

/** The maximum of an axis: the next of 1, 2, 5, 10, 20 and so on. */
export function niceTop(value: number): number {
    const power = 10 ** Math.floor(Math.log10(Math.max(value, 1)));
    return [1, 2, 5, 10].map((step) => step * power).find((top) => top >= value) ?? 10 * power;
}

export const rateOf = (value: number): string =>
    new Intl.NumberFormat(locale(), {
        maximumFractionDigits: value < 10 ? 1 : 0,
        notation: value >= 100_000 ? "compact" : "standard",
    }).format(value);

/** A value above zero that would round to zero is shown as less than the smallest step. */
export function percentOf(share: number): string {
    const format = new Intl.NumberFormat(locale(), { style: "percent", maximumFractionDigits: share < 0.1 ? 1 : 0 });
    return share > 0 && share < 0.000_5 ? `< ${format.format(0.001)}` : format.format(share);
}

const SPANS = [
    ["day", 86_400_000],
    ["hour", 3_600_000],
    ["minute", 60_000],
    ["second", 1_000],
] as const;

/** A duration in its largest unit: "14 days". */
export function spanOf(ms: number): string {
    const [unit, size] = SPANS.find(([, size]) => ms >= size) ?? SPANS[3];
    return new Intl.NumberFormat(locale(), { style: "unit", unit, unitDisplay: "long" }).format(Math.floor(ms / size));
}

const UNITS = ["byte", "kilobyte", "megabyte", "gigabyte", "terabyte"] as const;

export function bytesOf(bytes: number): string {
    const at = bytes < 1_000 ? 0 : Math.min(UNITS.length - 1, Math.floor(Math.log10(bytes) / 3));
    const value = bytes / 1_000 ** at;
    const style = { style: "unit", unit: UNITS[at] ?? "byte", maximumFractionDigits: value < 10 ? 1 : 0 } as const;
    return new Intl.NumberFormat(locale(), { ...style, unitDisplay: at ? "short" : "long" }).format(value);
}
