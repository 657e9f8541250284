/** Turns the `changes` of an audit entry into lines for the reader. */

import type { Overwrite } from "@hubbub/sdk";
import { durationOf } from "@/lib/duration.ts";
import { shortMomentOf } from "@/lib/format.ts";
import { isKey, text } from "@/lib/text/text.ts";
import { namesOf } from "@/parts/roles/permissions.ts";

export type Changes = Record<string, { old: unknown; new: unknown }>;
/** The name of a role, room or user, if it is known. */
export type NameOf = (id: string) => string | undefined;

const PERMISSION_FIELDS = ["permissions", "member_permissions", "allow", "deny"];
const USER = /^<@(\w+)>$/;
const TIMESTAMP = /^\d{4}-\d\d-\d\dT[\d:.]+Z$/;

/** The user that an overwrite is for, if it is not for a role. */
export const subjectOf = ({ subject }: Changes): string | undefined =>
    String(subject?.new ?? subject?.old).match(USER)?.[1];

export function linesOf(changes: Changes, nameOf: NameOf): string[] {
    return Object.entries(changes).flatMap(([field, change]) => {
        const key = [`field.${field}`, `automod.${field}`].find(isKey);
        const difference = PERMISSION_FIELDS.includes(field)
            ? permissionsDifference(change.old, change.new)
            : valueDifference(wordsOf(field, change.old, nameOf), wordsOf(field, change.new, nameOf), change.old);
        return difference ? `${key ? text(key) : field}: ${difference}` : [];
    });
}

function permissionsDifference(old: unknown, now: unknown): string {
    const setOf = (value: unknown) => (/^\d+$/.test(String(value)) ? BigInt(String(value)) : 0n);
    const [added, removed] = [namesOf(setOf(now) & ~setOf(old)), namesOf(setOf(old) & ~setOf(now))];
    return [added && `+ ${added}`, removed && `− ${removed}`].filter(Boolean).join("; ");
}

const valueDifference = (before: string, after: string, old: unknown): string =>
    old === null || before === after ? after : `${before || "–"} → ${after || "–"}`;

function overwriteOf({ id, allow, deny }: Overwrite, nameOf: NameOf): string {
    return `${nameOf(id) ?? id} (${permissionsDifference(deny, allow)})`;
}

function wordsOf(field: string, value: unknown, nameOf: NameOf): string {
    if (value === null || value === undefined) return "";
    if (Array.isArray(value)) return value.map((one) => wordsOf(field, one, nameOf)).join(", ");
    if (typeof value === "boolean") return text(value ? "explain.yes" : "explain.no");
    if (typeof value === "number") return field.endsWith("_s") && value ? durationOf(value) : String(value);
    if (field === "overwrites") return overwriteOf(value as Overwrite, nameOf);
    if (typeof value !== "string") return JSON.stringify(value);
    const automodAction = `automod.${value}`;
    if (field === "action" && isKey(automodAction)) return text(automodAction);
    if (TIMESTAMP.test(value) && !Number.isNaN(Date.parse(value))) return shortMomentOf(value);
    return nameOf(value.match(USER)?.[1] ?? value) ?? value;
}
