/** All emoji in Unicode order. A server test generates `names.json` from the list that the server validates against. */

import groups from "./names.json";

export interface Emoji {
    readonly emoji: string;
    /** The Unicode name: "waving hand". */
    readonly label: string;
    /** Shortcodes, without the colons: `wave`. */
    readonly names: readonly string[];
    readonly hasTones: boolean;
    /** The Emoji version that introduced it. */
    readonly since: number;
    readonly group: number;
}

export const emojiList: readonly Emoji[] = groups.flatMap((rows, group) =>
    rows.map((row) => {
        const [emoji = "", label = "", names = "", since = "0", tones] = row.split("|");
        return { emoji, label, names: names.split(" "), hasTones: tones === "tones", since: Number(since), group };
    }),
);
