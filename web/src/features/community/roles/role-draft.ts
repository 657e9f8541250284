/** A role while it is edited, and the presets that a new one can start from. Pure. */

import type { RightName, Role } from "@hubbub/sdk";
import type { May } from "@/lib/permissions.ts";
import { GROUPS, setOf } from "@/parts/roles/permissions.ts";

export interface RoleDraft {
    /** `#rrggbb`, or empty for none. */
    colour: string;
    permissions: bigint;
    listed_separately: boolean;
    mentionable: boolean;
    self_assignable: boolean;
    needs_second_factor: boolean;
}

export const SWATCHES = {
    red: "#e5383b",
    orange: "#f2711c",
    yellow: "#e0b000",
    green: "#2fa84f",
    teal: "#12a5a5",
    blue: "#2b7fff",
    violet: "#8b5cf6",
    pink: "#e64ba5",
} as const;

export const draftOf = (role: Role | null): RoleDraft => ({
    colour: role?.colour ?? "",
    permissions: BigInt(role?.permissions ?? 0),
    listed_separately: !!role?.listed_separately,
    mentionable: !!role?.mentionable,
    self_assignable: !!role?.self_assignable,
    needs_second_factor: !!role?.needs_second_factor,
});

/** The permissions that are saved. The draft keeps the others, in case `self_assignable` is switched off again. */
export const permissionsOf = ({ permissions, self_assignable }: RoleDraft): bigint =>
    self_assignable ? permissions & setOf(GROUPS.basic) : permissions;

const PRESETS = {
    moderator: { colour: SWATCHES.blue, listed_separately: true, mentionable: true, grants: GROUPS.moderating },
    helper: {
        colour: SWATCHES.green,
        listed_separately: true,
        grants: ["pin", "manageThreads", "moveMessages", "bypassSlowMode"],
    },
    administrator: { colour: SWATCHES.red, listed_separately: true, grants: ["administrator"] },
    interest: { self_assignable: true, grants: [] },
} satisfies Record<string, Partial<RoleDraft> & { grants: readonly RightName[] }>;

export type Preset = keyof typeof PRESETS;

/** The presets that grant nothing beyond the person's own permissions. */
export const presetsFor = (may: May): Preset[] =>
    (Object.keys(PRESETS) as Preset[]).filter((preset) => PRESETS[preset].grants.every(may));

export function draftFrom(preset: Preset): RoleDraft {
    const { grants, ...settings } = PRESETS[preset];
    return { ...draftOf(null), ...settings, permissions: setOf(grants) };
}
