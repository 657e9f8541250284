import { type InputHTMLAttributes, type ReactNode, useId } from "react";
import css from "./switch.module.css";

interface SwitchProps extends InputHTMLAttributes<HTMLInputElement> {
    label: ReactNode;
    hint?: ReactNode;
}

/** An on/off switch that takes effect at once. */
export function Switch({ label, hint, ...rest }: SwitchProps) {
    const id = useId();
    return (
        <div className={css.row}>
            <div className={css.words}>
                <label htmlFor={id}>{label}</label>
                {hint && <p id={`${id}-hint`}>{hint}</p>}
            </div>
            <input
                id={id}
                {...rest}
                type="checkbox"
                // biome-ignore lint/a11y/useAriaPropsForRole: a native checkbox exposes its own state
                role="switch"
                className={css.switch}
                aria-describedby={hint ? `${id}-hint` : undefined}
            />
        </div>
    );
}
