/** Client-side validation of names, passwords and invites, by the server's rules. */

import type { Refusal } from "@hubbub/sdk";
import { text } from "@/lib/text/text.ts";
import type { FormErrors, Values } from "@/lib/use-form.ts";

export const PASSWORD_CHARS_MIN = 10;

/** Usernames are lower case, but may be typed in any case. */
export const accountName = (typed: string): string => typed.trim().toLowerCase();

export const isAccountName = (name: string): boolean => /^[a-z0-9_.-]{3,32}$/.test(name);

/** Whether a mention of this name would read as `@everyone` or `@here`. */
export const isReserved = (name: string): boolean =>
    /^[@._-]*(everyone|here)[@._-]*$/i.test(name.normalize("NFKC").trim());

/** Characters that a password still lacks. A letter with an accent counts once, however it was typed. */
export const charsLeft = (password: string): number =>
    Math.max(0, PASSWORD_CHARS_MIN - [...password.normalize("NFC")].length);

/** Extracts an invite's code from a pasted code or link. */
export const inviteCode = (pasted: string): string => {
    const words = pasted.trim();
    return /\/invite\/([^/?#\s]+)/.exec(words)?.[1] ?? words;
};

/** Validates a new account's names and password. */
export function accountErrors({ name, display, password }: Values): FormErrors {
    const reserved = (typed = "") => (isReserved(typed) ? text("account.nameReserved") : undefined);
    return {
        name: isAccountName(accountName(name ?? "")) ? reserved(name) : text("account.nameError"),
        display: reserved(display),
        password: password === undefined || charsLeft(password) === 0 ? undefined : text("account.passwordError"),
    };
}

export const nameIsTaken = (refusal: Refusal, { name }: Values): FormErrors | undefined =>
    refusal.code === "conflict" ? { name: text("account.nameTaken", { name: accountName(name ?? "") }) } : undefined;
