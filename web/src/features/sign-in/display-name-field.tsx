import { text } from "@/lib/text/text.ts";
import { Field } from "@/ui/field.tsx";

/** The optional display name. If it is empty, others see the username. */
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
