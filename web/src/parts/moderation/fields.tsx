/** Fields that the moderation forms share. */

import { durationOf } from "@/lib/duration.ts";
import { text } from "@/lib/text/text.ts";
import type { FormErrors } from "@/lib/use-form.ts";
import { Field, Select } from "@/ui/field.tsx";

export function ReasonField({ errors, hint, initial = "" }: { errors: FormErrors; hint?: string; initial?: string }) {
    return (
        <Field
            name="reason"
            label={text("members.reason")}
            hint={hint ?? text("members.reasonHint")}
            error={errors.reason}
            defaultValue={initial}
            maxLength={512}
            autoComplete="off"
        />
    );
}

interface DurationProps {
    name: string;
    label: string;
    /** In seconds. */
    choices: readonly number[];
    initial?: number;
    /** The label of a first choice without a duration, whose value is empty. */
    none?: string;
    errors: FormErrors;
}

export function DurationField({ name, label, choices, initial, none, errors }: DurationProps) {
    return (
        <Select name={name} label={label} error={errors[name]} defaultValue={String(initial ?? "")}>
            {none && <option value="">{none}</option>}
            {choices.map((seconds) => (
                <option key={seconds} value={seconds}>
                    {durationOf(seconds)}
                </option>
            ))}
        </Select>
    );
}
