import { text } from "@/lib/text/text.ts";
import { Field } from "@/ui/field.tsx";

/** The name that others see. It may stay empty: then they see the username. */
export function DisplayNameField({ error }: { error: string | undefined }) {
    return (
        <Field
            name="display"
            label={text("register.display")}
            hint={text("register.displayHint")}
            error={error}
            autoComplete="name"
            maxLength={100}
        />
    );
}
