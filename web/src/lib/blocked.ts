import type { UserId } from "@hubbub/sdk";
import { createStore } from "./store.ts";

/** The people whom the person has blocked. `parts/moderation/blocks.ts` keeps it up to date. */
export const blockedPeople = createStore<readonly UserId[]>([]);
