/** Sets of permissions, and how the editors group them. */

import { Right, type RightName } from "@hubbub/sdk";
import { isKey, text } from "@/lib/text/text.ts";

export const bitOf = (permission: RightName): bigint => 1n << BigInt(Right[permission]);
/** Unlike `can`, it does not treat `administrator` as all permissions. */
export const hasPermission = (set: bigint, permission: RightName): boolean => (set & bitOf(permission)) !== 0n;
export const withPermission = (set: bigint, permission: RightName, on: boolean): bigint =>
    on ? set | bitOf(permission) : set & ~bitOf(permission);

const ALL = Object.keys(Right) as RightName[];

/** The names of the permissions in a set, as one line. */
export const namesOf = (set: bigint): string =>
    ALL.filter((permission) => hasPermission(set, permission))
        .map((permission) => text(`permission.${permission}`))
        .join(", ");

/** The SDK's name for a permission on the wire: `manage_room` is `manageRoom`. */
export const permissionOf = (name: string): RightName =>
    name.replace(/_(.)/g, (_, letter: string) => letter.toUpperCase()) as RightName;

export function hintOf(permission: RightName): string | undefined {
    const key = `permission.${permission}Hint`;
    return isKey(key) ? text(key) : undefined;
}

/** The permissions that the server acts on. */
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

/** Permissions that are stored, but belong to features that do not exist yet. */
export const RESERVED = ALL.filter((permission) => !Object.values<RightName[]>(GROUPS).flat().includes(permission));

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

/** Whether a room's overwrites can change the permission. */
export const isOfRoom = (permission: RightName): boolean => !COMMUNITY_WIDE.includes(permission);
