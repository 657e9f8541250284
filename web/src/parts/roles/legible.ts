/** Adjusts a role's colour until it is legible as text. Pure. */

export type Theme = "light" | "dark";

/**
 * The luminance that gives a contrast of 4.5:1 on the darkest background of the light theme, and on the lightest one of
 * the dark theme. `legible.test.ts` checks both against the tokens.
 */
const LIGHT_THEME_MAX = 0.105;
const DARK_THEME_MIN = 0.42;

/** Relative luminance as WCAG defines it, of channels from 0 to 255. */
function luminanceOf(channels: readonly number[]): number {
    const [red = 0, green = 0, blue = 0] = channels
        .map((channel) => channel / 255)
        .map((value) => (value <= 0.04045 ? value / 12.92 : ((value + 0.055) / 1.055) ** 2.4));
    return 0.2126 * red + 0.7152 * green + 0.0722 * blue;
}

/** Mixes as little black or white into `#rrggbb` as the theme needs, which keeps its hue. */
export function legible(colour: string, theme: Theme): string {
    const chosen = [1, 3, 5].map((at) => Number.parseInt(colour.slice(at, at + 2), 16));
    const target = theme === "light" ? 0 : 255;
    const isLegible = (luminance: number) =>
        theme === "light" ? luminance <= LIGHT_THEME_MAX : luminance >= DARK_THEME_MIN;
    let mixed = chosen;
    for (let percent = 1; percent <= 100 && !isLegible(luminanceOf(mixed)); percent++) {
        mixed = chosen.map((channel) => Math.round(channel + ((target - channel) * percent) / 100));
    }
    return `#${mixed.map((channel) => channel.toString(16).padStart(2, "0")).join("")}`;
}

/** A CSS colour that follows the theme. Not all supported browsers have `light-dark()`. */
export const themedColour = (colour: string): string =>
    `color-mix(in srgb, ${legible(colour, "dark")} var(--dark-share), ${legible(colour, "light")})`;
