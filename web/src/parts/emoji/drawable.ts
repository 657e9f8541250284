/** Detects which newer emoji this device can render. */

import { type Emoji, emojiList } from "./list.ts";

/** The Emoji version that all devices are assumed to support. */
const BASELINE_VERSION = 13;
const SIZE = 16;

let newest: number | undefined;

/** The emoji that can be shown here. */
export function drawableEmoji(): readonly Emoji[] {
    newest ??= newestDrawn();
    return emojiList.filter(({ since }) => since <= (newest ?? BASELINE_VERSION));
}

/** A supported emoji has its own colours, whereas a missing glyph is drawn in the text colour. */
function newestDrawn(): number {
    const canvas = document.createElement("canvas");
    canvas.width = SIZE;
    canvas.height = SIZE;
    const context = canvas.getContext("2d", { willReadFrequently: true });
    if (!context) return BASELINE_VERSION;
    context.textBaseline = "top";
    context.font = `${SIZE - 4}px sans-serif`;
    const drawn = (emoji: string, colour: string) => {
        context.clearRect(0, 0, SIZE, SIZE);
        context.fillStyle = colour;
        context.fillText(emoji, 0, 0);
        return context.getImageData(0, 0, SIZE, SIZE).data.join();
    };
    let sure = BASELINE_VERSION;
    for (const release of new Set(emojiList.map(({ since }) => since).sort((one, other) => one - other))) {
        if (release <= BASELINE_VERSION) continue;
        const one = emojiList.find(({ since, emoji }) => since === release && [...emoji].length === 1);
        if (one && drawn(one.emoji, "#f00") !== drawn(one.emoji, "#00f")) return sure;
        sure = release;
    }
    return sure;
}
