/** The skin tone chosen for emoji of hands and people. */

import { load, save } from "@/lib/storage.ts";
import { createStore } from "@/lib/store.ts";
import type { Emoji } from "./list.ts";

/** 0 is the default yellow; 1 to 5 go from light to dark. */
export const TONES = [0, 1, 2, 3, 4, 5] as const;
type Tone = (typeof TONES)[number];
const FIRST_MODIFIER = 0x1f3fb;

const stored = Number(load("emoji-tone", { tone: 0 }).tone);
export const chosenTone = createStore<Tone>(TONES.find((tone) => tone === stored) ?? 0);

export function chooseTone(tone: Tone): void {
    chosenTone.set(tone);
    save("emoji-tone", { tone });
}

export function withTone({ emoji, hasTones }: Emoji, tone: number): string {
    if (!hasTones || !tone) return emoji;
    const [person = "", ...rest] = emoji;
    // A tone modifier replaces the variation selector.
    if (rest[0] === "\ufe0f") rest.shift();
    return [person, String.fromCodePoint(FIRST_MODIFIER + tone - 1), ...rest].join("");
}
