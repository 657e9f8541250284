import type { Seq } from "@hubbub/sdk";

/** Parses a URL segment as a seq; null for anything else, such as a 13-character room id. */
export const seqOf = (part: string | undefined): Seq | null => (part && /^\d{1,12}$/.test(part) ? Number(part) : null);
