/** Validates a form, submits it once, and shows each error beside its field. */

import { asRefusal, type Refusal } from "@hubbub/sdk";
import { type FormEvent, useEffect, useRef, useState } from "react";
import { errorMessage } from "./error-message.ts";
import { text } from "./text/text.ts";

export type Values = Readonly<Record<string, string>>;
/** Errors by field name; `form` holds an error that belongs to no single field. */
export type FormErrors = Readonly<Record<string, string | undefined>>;

interface FormOptions {
    /** Validates the values before they are sent. Empty required fields are detected without it. */
    check?: (values: Values) => FormErrors;
    run: (values: Values) => Promise<unknown>;
    /** Turns a refusal into this form's errors. Returns nothing to use the default wording. */
    explain?: (refusal: Refusal, values: Values) => FormErrors | undefined;
}

/** After this long the form says that it is still working. */
const SLOW_MS = 4_000;

export function useForm({ check, run, explain }: FormOptions) {
    const form = useRef<HTMLFormElement>(null);
    const [errors, setErrors] = useState<FormErrors>({});
    const [state, setState] = useState<"idle" | "busy" | "slow">("idle");
    const hasFailed = useRef(false);

    // Focus the first invalid field, once after each attempt.
    useEffect(() => {
        if (!hasFailed.current || state !== "idle") return;
        hasFailed.current = false;
        const wrong = form.current?.querySelector<HTMLElement>("[aria-invalid=true]");
        (wrong ?? form.current?.querySelector<HTMLElement>("[type=submit]"))?.focus();
    }, [state, errors]);

    const fail = (found: FormErrors) => {
        hasFailed.current = true;
        setErrors(found);
    };

    const onSubmit = async (event: FormEvent<HTMLFormElement>) => {
        event.preventDefault();
        if (state !== "idle" || !form.current) return;
        const values = valuesOf(form.current);
        const found = { ...check?.(values), ...gapsOf(form.current) };
        if (Object.values(found).some(Boolean)) return fail(found);
        setErrors({});
        setState("busy");
        const slow = setTimeout(() => setState("slow"), SLOW_MS);
        try {
            await run(values);
        } catch (error) {
            const refusal = asRefusal(error);
            fail(explain?.(refusal, values) ?? placed(refusal, values));
        } finally {
            clearTimeout(slow);
            setState("idle");
        }
    };

    /** Editing a field clears its error. */
    const onInput = (event: FormEvent<HTMLFormElement>) => {
        const { name } = event.target as HTMLInputElement;
        if (errors[name] || errors.form) setErrors({ ...errors, [name]: undefined, form: undefined });
    };

    return {
        /** For the `<form>` itself. */
        props: { ref: form, onSubmit, onInput, noValidate: true },
        errors,
        state,
        isBusy: state !== "idle",
        reset: () => form.current?.reset(),
    };
}

const valuesOf = (form: HTMLFormElement): Values =>
    Object.fromEntries([...new FormData(form)].map(([name, value]) => [name, String(value)]));

function gapsOf(form: HTMLFormElement): FormErrors {
    const gaps: Record<string, string> = {};
    for (const element of form.elements) {
        const { name, required, value, type, validity } = element as HTMLInputElement;
        if (!name) continue;
        if (required && !value.trim()) gaps[name] = text("forms.missing");
        else if (type === "email" && validity.typeMismatch) gaps[name] = text("forms.email");
    }
    return gaps;
}

/** Puts the error beside the field that the server names, if the form has it. */
function placed(refusal: Refusal, values: Values): FormErrors {
    const { field } = refusal;
    return { [field !== undefined && field in values ? field : "form"]: errorMessage(refusal) };
}
