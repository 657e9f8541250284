/** All German texts. */

import { accounts } from "./de/accounts.ts";
import { community } from "./de/community.ts";
import { core } from "./de/core.ts";
import { messages } from "./de/messages.ts";
import { moderation } from "./de/moderation.ts";
import { navigation } from "./de/navigation.ts";
import { operator } from "./de/operator.ts";
import { people } from "./de/people.ts";
import { writing } from "./de/writing.ts";
import type { Key } from "./en.ts";

const german: Record<Key, string> = {
    ...accounts,
    ...community,
    ...core,
    ...messages,
    ...moderation,
    ...navigation,
    ...operator,
    ...people,
    ...writing,
};

export default german;
