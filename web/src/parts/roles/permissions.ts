/** Sets of permissions, and how the editors group them. */

import { Right, type RightName } from "@hubbub/sdk";
import { text } from "@/lib/text/text.ts";

export const bitOf = (permission: RightName): bigint => 1n << BigInt(Right[permission]);
/** Unlike `can`, it does not treat `administrator` as all permissions. */
export const hasPermission = (set: bigint, permission: RightName): boolean => (set & bitOf(permission)) !== 0n;
export const withPermission = (set: bigint, permission: RightName, on: boolean): bigint =>
    on ? set | bitOf(permission) : set & ~bitOf(permission);
export const setOf = (permissions: readonly RightName[]): bigint =>
    permissions.reduce((set, permission) => set | bitOf(permission), 0n);

const ALL = Object.keys(Right) as RightName[];

/** The names of the permissions in a set, as one line. */
export const namesOf = (set: bigint): string =>
    ALL.filter((permission) => hasPermission(set, permission))
        .map((permission) => text(`permission.${permission}`))
        .join(", ");

/** The SDK's name for a permission on the wire: `manage_room` is `manageRoom`. */
export const permissionOf = (name: string): RightName =>
    name.replace(/_(.)/g, (_, letter: string) => letter.toUpperCase()) as RightName;

export const hintOf = (permission: RightName): string => text(`permission.${permission}Hint`);

export const GROUP_NAMES = ["basic", "moderating", "managing"] as const;
export type Group = (typeof GROUP_NAMES)[number];

/** All permissions. A self-assignable role can have only the basic ones. */
export const GROUPS: Record<Group, readonly RightName[]> = {
    basic: [
        "view",
        "history",
        "send",
        "react",
        "createThread",
        "sendInThreads",
        "attach",
        "embed",
        "createPoll",
        "useCommands",
        "changeName",
        "invite",
    ],
    moderating: [
        "manageMessages",
        "manageThreads",
        "pin",
        "moveMessages",
        "mentionEveryone",
        "publish",
        "bypassSlowMode",
        "manageNames",
        "timeout",
        "kick",
        "ban",
        "viewAudit",
    ],
    managing: [
        "manageInvites",
        "manageRoom",
        "manageRoles",
        "manageEmoji",
        "manageWebhooks",
        "manageCommunity",
        "administrator",
    ],
};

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
