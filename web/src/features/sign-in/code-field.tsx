import type { Refusal } from "@hubbub/sdk";
import { useState } from "react";
import { text } from "@/lib/text/text.ts";
import type { FormErrors, Values } from "@/lib/use-form.ts";
import { Field } from "@/ui/field.tsx";

/** The error for a refusal that asks for a second factor, if this is one. */
export const explainCode = ({ field }: Refusal, { totp }: Values): FormErrors | undefined =>
    field === "totp" ? { totp: text(totp ? "factors.wrong" : "factors.needed") } : undefined;

/** Appears once the server has asked for a code, and then stays. */
export function CodeField({ error, isAsked = false }: { error: string | undefined; isAsked?: boolean }) {
    const [wasAsked, setAsked] = useState(isAsked);
    if (error && !wasAsked) setAsked(true);
    if (!wasAsked && !error) return null;
    return (
        <Field
            name="totp"
            label={text("factors.code")}
            hint={text("factors.codeHint")}
            error={error}
            autoComplete="one-time-code"
            autoCapitalize="none"
            spellCheck={false}
        />
    );
}
