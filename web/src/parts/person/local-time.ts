/** The time of day where another person is. Pure. */

export interface LocalTime {
    time: string;
    /** Compared with the reader's clock; negative if it is earlier there. */
    hoursAhead: number;
}

/** A zone's distance from UTC in minutes. */
function offsetOf(timeZone: string, now: number): number {
    const name = new Intl.DateTimeFormat("en", { timeZone, timeZoneName: "longOffset" }).format(now);
    const [, sign, hours = 0, minutes = 0] = name.match(/GMT(.)(\d+):(\d+)/) ?? [];
    return (sign === "+" ? 1 : -1) * (Number(hours) * 60 + Number(minutes));
}

export const deviceTimeZone = (): string => Intl.DateTimeFormat().resolvedOptions().timeZone;

/** `null` for a zone that this browser does not know. */
export function localTimeIn(timeZone: string, now: number, locale: string, own = deviceTimeZone()): LocalTime | null {
    try {
        return {
            time: new Intl.DateTimeFormat(locale, { timeZone, timeStyle: "short" }).format(now),
            hoursAhead: (offsetOf(timeZone, now) - offsetOf(own, now)) / 60,
        };
    } catch {
        return null;
    }
}
