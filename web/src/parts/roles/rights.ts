/** Sets of rights, and how the editors group them. */

import { Right, type RightName } from "@hubbub/sdk";
import { isKey, text } from "@/lib/text/text.ts";

export const bitOf = (right: RightName): bigint => 1n << BigInt(Right[right]);
/** Unlike `can`, it does not treat `administrator` as all rights. */
export const hasRight = (set: bigint, right: RightName): boolean => (set & bitOf(right)) !== 0n;
export const withRight = (set: bigint, right: RightName, on: boolean): bigint =>
    on ? set | bitOf(right) : set & ~bitOf(right);

const ALL = Object.keys(Right) as RightName[];

/** The names of the rights in a set, as one line. */
export const namesOf = (set: bigint): string =>
    ALL.filter((right) => hasRight(set, right))
        .map((right) => text(`right.${right}`))
        .join(", ");

/** The SDK's name for a right on the wire: `manage_room` is `manageRoom`. */
export const rightOf = (name: string): RightName =>
    name.replace(/_(.)/g, (_, letter: string) => letter.toUpperCase()) as RightName;

export function hintOf(right: RightName): string | undefined {
    const key = `right.${right}Hint`;
    return isKey(key) ? text(key) : undefined;
}

/** The rights that the server acts on. */
export const GROUPS = {
    reading: ["view", "history"],
    writing: [
        "send",
        "attach",
        "react",
        "createPoll",
        "useCommands",
        "createThread",
        "sendInThreads",
        "mentionEveryone",
        "publish",
        "bypassSlowMode",
    ],
    moderating: ["pin", "manageMessages", "manageThreads", "timeout", "kick", "ban", "viewAudit"],
    managing: [
        "invite",
        "manageInvites",
        "manageRoom",
        "manageRoles",
        "manageEmoji",
        "manageWebhooks",
        "manageCommunity",
        "administrator",
    ],
} satisfies Record<string, RightName[]>;

/** Rights that are stored, but belong to features that do not exist yet. */
export const RESERVED = ALL.filter((right) => !Object.values<RightName[]>(GROUPS).flat().includes(right));

const COMMUNITY_WIDE: readonly RightName[] = [
    "timeout",
    "kick",
    "ban",
    "viewAudit",
    "invite",
    "manageInvites",
    "manageCommunity",
    "administrator",
    "manageEmoji",
    "changeName",
    "manageNames",
];

/** Whether a room's overwrites can change the right. */
export const isOfRoom = (right: RightName): boolean => !COMMUNITY_WIDE.includes(right);
