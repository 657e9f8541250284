/**
 * Converts mentions between their typed and sent forms: `@ada` is sent as `<@ID>`, and `#general` as `<#ID>`. Names in
 * code and URLs are left alone.
 */

import type { RoomId, UserId } from "@hubbub/sdk";
import { isInUrl } from "@/parts/markdown/links.ts";
import { verbatimRanges } from "@/parts/markdown/positions.ts";

/** Lookups for mentionable people, roles and rooms. */
export interface Names {
    userOf(name: string): UserId | undefined;
    nameOf(user: UserId): string | undefined;
    rooms: readonly { readonly id: RoomId; readonly name: string }[];
    roles?: readonly { readonly id: string; readonly name: string }[];
}

export interface Named {
    readonly from: number;
    readonly to: number;
    readonly source: string;
}

const PERSON = /(?<![\p{L}\p{N}_./@<-])@([A-Za-z0-9_.-]{3,32})(?![\p{L}\p{N}])/gu;
const ROLE = /(?<![\p{L}\p{N}_./@<-])@(?=\S)/gu;
const ROOM = /(?<![\p{L}\p{N}_#/&<])#(?=[^\s#])/gu;
const MENTION = /<(@&?|#)([0-7][0-9A-HJKMNP-TV-Z]{12})>/g;
const EVERYONE = ["everyone", "here"];

/** The minimum length of a username. */
export const NAME_MIN = 3;

/** The names in `text` that resolve to a mention, in order. */
export function namesIn(text: string, names: Names): Named[] {
    if (!/[@#]/.test(text)) return [];
    const found: Named[] = [];
    for (const { 1: word = "", index } of text.matchAll(PERSON)) {
        // A full stop may be part of the name, or end the sentence.
        for (let name = word.toLowerCase(); name.length >= NAME_MIN; name = name.slice(0, -1)) {
            const user = EVERYONE.includes(name) ? undefined : names.userOf(name);
            if (user) found.push({ from: index, to: index + 1 + name.length, source: `<@${user}>` });
            if (user || !/[._-]$/.test(name)) break;
        }
    }
    const roles = names.roles?.toSorted((one, other) => other.name.length - one.name.length) ?? [];
    for (const { index } of text.matchAll(ROLE)) {
        const role = roles.find(({ name }) => isNamedAt(text, index + 1, name));
        // A person with the same name comes first.
        if (role && !found.some(({ from }) => from === index))
            found.push({ from: index, to: index + 1 + role.name.length, source: `<@&${role.id}>` });
    }
    const rooms = names.rooms.toSorted((one, other) => other.name.length - one.name.length);
    for (const { index } of text.matchAll(ROOM)) {
        const room = rooms.find(({ name }) => isNamedAt(text, index + 1, name));
        if (room) found.push({ from: index, to: index + 1 + room.name.length, source: `<#${room.id}>` });
    }
    if (!found.length) return [];
    const verbatim = verbatimRanges(text);
    return found
        .filter(({ from }) => !isInUrl(text, from) && !verbatim.some(([begin, end]) => from >= begin && from < end))
        .sort((one, other) => one.from - other.from);
}

/** The words in `text` that could name somebody who is not known yet, without the punctuation that may follow them. */
export function unknownNames(text: string, names: Names): string[] {
    const words = [...text.matchAll(PERSON)];
    if (!words.length) return [];
    const taken = [...verbatimRanges(text), ...namesIn(text, names).map(({ from, to }) => [from, to] as const)];
    const unknown = words
        .filter(({ index }) => !taken.some(([from, to]) => index >= from && index < to))
        .map(({ 1: word = "" }) => word.toLowerCase().replace(/[._-]+$/, ""));
    return [...new Set(unknown)].filter((name) => name && !EVERYONE.includes(name));
}

function isNamedAt(text: string, at: number, name: string): boolean {
    const end = at + name.length;
    return (
        text.slice(at, end).toLowerCase() === name.toLowerCase() && !/^[\p{L}\p{N}_]/u.test(text.slice(end, end + 2))
    );
}

/** Converts typed text to its sent form. */
export const toSource = (text: string, names: Names): string => withSources(text, namesIn(text, names));

/** Like `toSource`, with the names already found. */
export function withSources(text: string, found: readonly Named[]): string {
    let source = "";
    let after = 0;
    for (const named of found) {
        if (named.from < after) continue;
        source += text.slice(after, named.from) + named.source;
        after = named.to;
    }
    return source + text.slice(after);
}

/** Converts sent text to its editable form. A mention that would not round-trip stays an id. */
export function toShown(source: string, names: Names): string {
    return source.replace(MENTION, (mention, kind: string, id: string) => {
        const name =
            kind === "@"
                ? names.nameOf(id)
                : (kind === "#" ? names.rooms : names.roles)?.find((one) => one.id === id)?.name;
        const shown = `${kind[0]}${name}`;
        return name && toSource(shown, names) === mention ? shown : mention;
    });
}
