/** All English texts. This file is not part of the first script. */

import { accounts } from "./en/accounts.ts";
import { community } from "./en/community.ts";
import { messages } from "./en/messages.ts";
import { moderation } from "./en/moderation.ts";
import { navigation } from "./en/navigation.ts";
import { operator } from "./en/operator.ts";
import { people } from "./en/people.ts";
import { writing } from "./en/writing.ts";
import { coreEnglish } from "./en-core.ts";

export const english = {
    ...coreEnglish,
    ...accounts,
    ...community,
    ...messages,
    ...moderation,
    ...navigation,
    ...operator,
    ...people,
    ...writing,
} as const;

export type Key = keyof typeof english;
/** The texts of another language. Missing ones are shown in English. */
export type Catalogue = Partial<Record<Key, string>>;
