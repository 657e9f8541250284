/**
 * Texts for code that is loaded on demand. The catalogue is a static import, so it arrives before any such code runs.
 *
 * The first script must import `core.ts` instead; the build checks that (tools/core-texts.ts).
 */

import { english, type Key } from "./en.ts";
import { translator } from "./language.ts";

export type { Key };

/** The text of `key` in the reader's language. */
export const text = translator<Key>(english);

/** Whether a key that was built from the server's data has a text. */
export const isKey = (key: string): key is Key => Object.hasOwn(english, key);
