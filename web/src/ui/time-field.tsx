import { useState } from "react";
import { client } from "@/lib/client.ts";
import { HOUR } from "@/lib/duration.ts";
import { text } from "@/lib/text/text.ts";
import { Button } from "./button.tsx";
import { Field } from "./field.tsx";
import css from "./time-field.module.css";

/** A time as `<input type="datetime-local">` writes it, in this device's zone. */
const localOf = (time: Date): string =>
    new Date(time.getTime() - time.getTimezoneOffset() * 60_000).toISOString().slice(0, 16);

/** The field's value as the server takes it. */
export const timestampOf = (value = ""): string => new Date(value).toISOString();

const inAnHour = () => new Date(client.serverNow() + HOUR * 1_000);

function morningAfter(days: number): Date {
    const now = new Date(client.serverNow());
    return new Date(now.getFullYear(), now.getMonth(), now.getDate() + days, 9);
}

interface TimeFieldProps {
    name: string;
    label: string;
    error: string | undefined;
    initial?: string | undefined;
}

/** A time in the future, with buttons for the usual ones. */
export function TimeField({ name, label, error, initial }: TimeFieldProps) {
    const [value, setValue] = useState(() => localOf(initial ? new Date(initial) : inAnHour()));
    const presets = { hour: inAnHour, tomorrow: () => morningAfter(1), week: () => morningAfter(7) };
    return (
        <>
            <Field
                name={name}
                type="datetime-local"
                label={label}
                error={error}
                value={value}
                onInput={(event) => setValue(event.currentTarget.value)}
                required
            />
            <div className={css.presets}>
                {(["hour", "tomorrow", "week"] as const).map((preset) => (
                    <Button key={preset} onClick={() => setValue(localOf(presets[preset]()))}>
                        {text(`when.${preset}`)}
                    </Button>
                ))}
            </div>
        </>
    );
}
