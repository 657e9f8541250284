/** The tokens that `inline.ts` cuts a text into before it builds a tree from them. */

import type { Run } from "./emphasis.ts";
import type { Inline } from "./tree.ts";

/** A run of backslashes. */
export interface Escape {
    /** The backslashes that are shown: all of them, or every second one. */
    words: string;
    readonly slashes: number;
}

/** The piece that ends a link. */
export const END = { words: "" };

export type Piece = { words: string } | Escape | Exclude<Inline, string> | Run | { link: string };
