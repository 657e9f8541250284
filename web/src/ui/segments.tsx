import { type ReactNode, useId } from "react";
import css from "./segments.module.css";

interface SegmentsProps<T extends string> {
    /** The accessible name of the group. */
    label: string;
    value: T;
    options: readonly { value: T; label: ReactNode }[];
    disabled?: boolean;
    onChange: (value: T) => void;
}

/** A segmented control. */
export function Segments<T extends string>({ label, value, options, disabled, onChange }: SegmentsProps<T>) {
    const name = useId();
    return (
        <fieldset className={css.segments} disabled={disabled}>
            <legend className="visually-hidden">{label}</legend>
            {options.map((option) => (
                <label key={option.value}>
                    <input
                        type="radio"
                        name={name}
                        value={option.value}
                        checked={option.value === value}
                        onChange={() => onChange(option.value)}
                    />
                    {option.label}
                </label>
            ))}
        </fieldset>
    );
}
