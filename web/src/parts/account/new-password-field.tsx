import { useState } from "react";
import { text } from "@/lib/text/text.ts";
import { PasswordField } from "@/ui/password-field.tsx";
import { charsLeft } from "./account-rules.ts";

interface NewPasswordFieldProps {
    name: string;
    label: string;
    error?: string | undefined;
}

/** A field for a new password, which shows how many more characters are needed. */
export function NewPasswordField({ name, label, error }: NewPasswordFieldProps) {
    const [typed, setTyped] = useState("");
    const left = charsLeft(typed);
    const hint = left === 0 ? text("account.passwordEnough") : text("account.passwordLeft", { count: left });
    return (
        <PasswordField
            name={name}
            label={label}
            error={error}
            hint={typed ? hint : text("account.passwordHint")}
            autoComplete="new-password"
            required
            onChange={(event) => setTyped(event.currentTarget.value)}
        />
    );
}
