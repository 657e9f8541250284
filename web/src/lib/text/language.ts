/**
 * The reader's language, and how a text is formatted in it. Each language other than English is one file, loaded on demand.
 *
 * `{name}` in a text is replaced by a value, and `{count|one:# reply|other:# replies}` by the plural form for the number.
 */

import { useSyncExternalStore } from "react";
import { load } from "../storage.ts";
import type { Catalogue, Key } from "./en.ts";

export type Values = Record<string, string | number>;

/** English laid out from right to left, for checking layouts. Offered in development and used by a journey. */
const MIRRORED = "xb";
const TRANSLATIONS: Record<string, () => Promise<{ default: Catalogue }>> = {
    de: () => import("./de.ts"),
    [MIRRORED]: async () => ({ default: {} }),
};
const RIGHT_TO_LEFT = ["ar", "fa", "he", "ur", MIRRORED];

let chosen = "en";
let catalogue: Catalogue | undefined;
const watchers = new Set<() => void>();

/** The languages that a reader can choose. */
export const languages = (): string[] =>
    ["en", ...Object.keys(TRANSLATIONS)].filter((tag) => import.meta.env.DEV || tag !== MIRRORED);
export const language = (): string => chosen;
/** The language with the browser's region, if it names one: en-GB and en-US format dates differently. */
export const locale = (): string => navigator.languages.find((tag) => tag.split("-")[0] === chosen) ?? chosen;

/** Switches to the preferred language, or to the first supported one of the browser's. Falls back to English. */
export async function chooseLanguage(preferred = load("preferences", { language: "" }).language): Promise<void> {
    const candidates = (preferred ? [preferred] : navigator.languages).map((tag) => tag.split("-")[0] ?? "");
    const known = candidates.find((tag) => tag === "en" || Object.hasOwn(TRANSLATIONS, tag)) ?? "en";
    const loaded = await TRANSLATIONS[known]?.().catch(() => undefined);
    chosen = loaded ? known : "en";
    catalogue = loaded?.default;
    document.documentElement.lang = chosen;
    document.documentElement.dir = RIGHT_TO_LEFT.includes(chosen) ? "rtl" : "ltr";
    for (const watcher of watchers) watcher();
}

/** Makes a `text` function that accepts exactly the keys of `english`, so every key has a text. */
export function translator<K extends Key>(english: Record<K, string>): (key: K, values?: Values) => string {
    return (key, values = {}) =>
        (catalogue?.[key] ?? english[key] ?? "").replace(
            /\{(\w+)(?:\|([^}]*))?\}/g,
            (_, name: string, forms?: string) => {
                const value = values[name] ?? "";
                return forms === undefined ? String(value) : form(forms, Number(value));
            },
        );
}

/** Languages with just a singular and a plural, which need no `Intl.PluralRules`. */
const ONE_OR_MORE = ["en", "de", MIRRORED];
/** Cached, because creating the rules is slow. */
let plurals: { of: string; rules: Intl.PluralRules } | null = null;

function ruleOf(count: number): string {
    if (ONE_OR_MORE.includes(chosen)) return count === 1 ? "one" : "other";
    if (plurals?.of !== chosen) plurals = { of: chosen, rules: new Intl.PluralRules(chosen) };
    return plurals.rules.select(count);
}

function form(forms: string, count: number): string {
    const rule = ruleOf(count);
    const known = new Map(
        forms.split("|").map((one) => [one.slice(0, one.indexOf(":")), one.slice(one.indexOf(":") + 1)]),
    );
    return (known.get(rule) ?? known.get("other") ?? "").replace(
        "#",
        count < 1_000 ? String(count) : count.toLocaleString(chosen),
    );
}

/** Redraws the view when the language changes. */
export function useLanguage(): string {
    return useSyncExternalStore((changed) => {
        watchers.add(changed);
        return () => void watchers.delete(changed);
    }, language);
}
