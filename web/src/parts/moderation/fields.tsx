/** Fields that the moderation forms share. */

import { durationOf } from "@/lib/duration.ts";
import { text } from "@/lib/text/text.ts";
import type { Mistakes } from "@/lib/use-form.ts";
import { Field, Select } from "@/ui/field.tsx";

export function ReasonField({ mistakes, hint, initial = "" }: { mistakes: Mistakes; hint?: string; initial?: string }) {
    return (
        <Field
            name="reason"
            label={text("members.reason")}
            hint={hint ?? text("members.reasonHint")}
            error={mistakes.reason}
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
    mistakes: Mistakes;
}

export function DurationField({ name, label, choices, initial, none, mistakes }: DurationProps) {
    return (
        <Select name={name} label={label} error={mistakes[name]} defaultValue={String(initial ?? "")}>
            {none && <option value="">{none}</option>}
            {choices.map((seconds) => (
                <option key={seconds} value={seconds}>
                    {durationOf(seconds)}
                </option>
            ))}
        </Select>
    );
}
