import type { Attachment } from "@hubbub/sdk";
import { createStore } from "@/lib/store.ts";

/** The pictures of the open gallery, and the one that it was opened on. */
export const shownPictures = createStore<{ pictures: readonly Attachment[]; start: number } | null>(null);
