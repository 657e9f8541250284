/** The user's most used emoji, weighted towards recent use. */

import { load, save } from "@/lib/storage.ts";

const FIRST = ["👍", "❤️", "😂", "🎉", "👀", "🙏", "😮", "😢", "🔥", "✅", "👋", "🚀"];
const KEPT_MAX = 36;
/** The decay of earlier uses with each new one. */
const DECAY = 0.96;

type Uses = [emoji: string, worth: number][];

function uses(): Uses {
    const { uses } = load<{ uses: Uses }>("emoji", { uses: [] });
    const isUse = (use: unknown) => Array.isArray(use) && typeof use[0] === "string" && typeof use[1] === "number";
    return Array.isArray(uses) ? uses.filter(isUse) : [];
}

export function recentEmoji(count: number): string[] {
    const used = uses().map(([emoji]) => emoji);
    return [...new Set([...used, ...FIRST])].slice(0, count);
}

export function rememberEmoji(emoji: string): void {
    const faded: Uses = uses().map(([known, worth]) => [known, worth * DECAY]);
    const use = faded.find(([known]) => known === emoji);
    if (use) use[1] += 1;
    else faded.push([emoji, 1]);
    faded.sort(([, one], [, other]) => other - one);
    save("emoji", { uses: faded.slice(0, KEPT_MAX) });
}
