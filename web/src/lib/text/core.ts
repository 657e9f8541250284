/** Texts for code in the first script. All other code imports `text.ts`. */

import { coreEnglish } from "./en-core.ts";
import { translator } from "./language.ts";

export type { CoreKey } from "./en-core.ts";

/** The text of `key` in the reader's language. */
export const text = translator(coreEnglish);
