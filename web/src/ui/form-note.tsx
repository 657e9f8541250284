import { text } from "@/lib/text/text.ts";
import type { FormErrors } from "@/lib/use-form.ts";
import css from "./form-note.module.css";

/** A form-level error, or a note that the request is slow. Goes above the submit button. */
export function FormNote({ form }: { form: { errors: FormErrors; state: string } }) {
    return (
        <>
            <div role="alert" className={css.region}>
                {form.errors.form && <p className={css.errorText}>{form.errors.form}</p>}
            </div>
            <div role="status" className={css.region}>
                {form.state === "slow" && <p className={css.slow}>{text("forms.slow")}</p>}
            </div>
        </>
    );
}
