import type { Seq } from "@hubbub/sdk";

/** The number of a message in a part of a URL; null for anything else. Ids of rooms have 13 characters. */
export const seqOf = (part: string | undefined): Seq | null => (part && /^\d{1,12}$/.test(part) ? Number(part) : null);
