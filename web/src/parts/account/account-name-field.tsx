import { text } from "@/lib/text/text.ts";
import { Field } from "@/ui/field.tsx";

/** The username field for a new account. */
export function AccountNameField({ error, defaultValue }: { error: string | undefined; defaultValue?: string }) {
    return (
        <Field
            name="name"
            label={text("signIn.name")}
            hint={text("account.nameHint")}
            error={error}
            defaultValue={defaultValue}
            autoComplete="username"
            autoCapitalize="none"
            autoCorrect="off"
            spellCheck={false}
            maxLength={40}
            required
        />
    );
}
