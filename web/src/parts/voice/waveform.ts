/** The numbers behind a voice message's bars and times. */

/** The server's limit. */
const BARS = 64;
/** A recording that stays below this level is silence, and is not scaled up to full bars. */
const SILENCE_LEVEL = 0.05;

/** `count` values, each the mean of its stretch of `values`; a short list is stretched. */
export function resample(values: readonly number[], count: number): number[] {
    return Array.from({ length: count }, (_, at) => {
        const from = Math.floor((at * values.length) / count);
        const to = Math.max(from + 1, Math.floor(((at + 1) * values.length) / count));
        return values.slice(from, to).reduce((sum, value) => sum + value, 0) / (to - from);
    });
}

/** Bars from 0 to 255 for levels from 0 to 1, scaled to the loudest. */
export function waveformOf(levels: readonly number[]): number[] {
    const bars = resample(levels, BARS);
    const loudest = Math.max(SILENCE_LEVEL, ...bars);
    return bars.map((bar) => Math.round((255 * bar) / loudest));
}

/** A time such as "1:05". */
export const clockOf = (seconds: number): string =>
    `${Math.floor(seconds / 60)}:${String(Math.floor(seconds % 60)).padStart(2, "0")}`;
