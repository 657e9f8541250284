/** Turns the `changes` of an audit entry into lines for the reader. */

import type { Overwrite } from "@hubbub/sdk";
import { DAY, durationOf, HOUR, MINUTE } from "@/lib/duration.ts";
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
    return Object.entries(changes).flatMap(([field, { old, new: now }]) => {
        if (field === "purge_s") return now ? purgeOf(Number(now)) : [];
        // The heading already names what was created or deleted.
        if (field === "name" && (old === null || now === null)) return [];
        const difference = differenceOf(field, old, now, nameOf);
        return difference ? `${labelOf(field)}: ${difference}` : [];
    });
}

/** A field that a newer server has added is shown by its name. */
function labelOf(field: string): string {
    const key = [`field.${field}`, `automod.${field}`].find(isKey);
    return key ? text(key) : field.charAt(0).toUpperCase() + field.slice(1).replaceAll("_", " ");
}

function purgeOf(seconds: number): string {
    if (seconds % DAY === 0) return text("audit.purgedDays", { count: seconds / DAY });
    if (seconds % HOUR === 0) return text("audit.purgedHours", { count: seconds / HOUR });
    return text("audit.purgedMinutes", { count: Math.ceil(seconds / MINUTE) });
}

function differenceOf(field: string, old: unknown, now: unknown, nameOf: NameOf): string {
    if (PERMISSION_FIELDS.includes(field)) {
        return listed(["added", namesOf(setOf(now) & ~setOf(old))], ["removed", namesOf(setOf(old) & ~setOf(now))]);
    }
    const words = (value: unknown) => wordsOf(field, value, nameOf);
    if (Array.isArray(old) && Array.isArray(now)) {
        const only = (these: unknown[], others: unknown[]) => {
            const known = new Set(others.map(words));
            return words(these.filter((one) => !known.has(words(one))));
        };
        // Otherwise only the order has changed.
        return listed(["added", only(now, old)], ["removed", only(old, now)]) || words(now);
    }
    const [before, after] = [words(old), words(now)];
    if (!before || before === after) return after;
    return after ? `${before} → ${after}` : text("audit.was", { value: before });
}

const setOf = (value: unknown): bigint => (/^\d+$/.test(String(value)) ? BigInt(String(value)) : 0n);

const listed = (...parts: ["added" | "removed" | "allowed" | "denied", string][]): string =>
    parts.flatMap(([verb, items]) => (items ? text(`audit.${verb}`, { items }) : [])).join("; ");

function overwriteOf({ id, allow, deny }: Overwrite, nameOf: NameOf): string {
    return `${nameOf(id) ?? id} (${listed(["allowed", namesOf(setOf(allow))], ["denied", namesOf(setOf(deny))])})`;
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
