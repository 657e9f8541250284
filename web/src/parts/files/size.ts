import { locale } from "@/lib/text/language.ts";

const UNITS = ["byte", "kilobyte", "megabyte", "gigabyte", "terabyte"];

/** A size such as "1.2 MB". */
export function sizeOf(bytes: number): string {
    const power = Math.min(UNITS.length - 1, Math.max(0, Math.floor(Math.log10(bytes) / 3)));
    const value = bytes / 1_000 ** power;
    const style = { style: "unit", unit: UNITS[power], unitDisplay: power ? "short" : "long" } as const;
    return new Intl.NumberFormat(locale(), { ...style, maximumFractionDigits: value < 10 ? 1 : 0 }).format(value);
}
