/** Finds emoji by word prefix: in names first, then in keywords. */

import { type Emoji, emojiList } from "./list.ts";
import words from "./words.json";

interface Entry {
    emoji: Emoji;
    names: readonly string[];
    label: readonly string[];
    about: readonly string[];
}

let entries: readonly Entry[] | undefined;

const partsOf = (name: string): string[] =>
    name
        .toLowerCase()
        .split(/[^\p{L}\p{N}+]+/u)
        .filter(Boolean);

/** All matches, best first. */
export function findEmoji(query: string, max = Number.POSITIVE_INFINITY): Emoji[] {
    entries ??= emojiList.map((emoji, at) => ({
        emoji,
        names: emoji.names,
        label: [...partsOf(emoji.label), ...emoji.names.flatMap(partsOf)],
        about: (words[at] ?? "").split(" "),
    }));
    const name = query.trim().toLowerCase().replace(/\s+/g, "_");
    const parts = partsOf(query);
    if (!name) return [];
    const found: { emoji: Emoji; rank: number }[] = [];
    for (const entry of entries) {
        const rank = rankOf(entry, name, parts);
        if (rank < 4) found.push({ emoji: entry.emoji, rank });
    }
    return found
        .sort((one, other) => one.rank - other.rank)
        .slice(0, max)
        .map(({ emoji }) => emoji);
}

function rankOf({ names, label, about }: Entry, name: string, parts: readonly string[]): number {
    if (names.includes(name)) return 0;
    if (names.some((known) => known.startsWith(name))) return 1;
    if (!parts.length) return 4;
    const begins = (known: readonly string[]) => (part: string) => known.some((word) => word.startsWith(part));
    if (parts.every(begins(label))) return 2;
    return parts.every((part) => begins(label)(part) || begins(about)(part)) ? 3 : 4;
}
