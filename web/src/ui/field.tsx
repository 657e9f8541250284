import {
    type InputHTMLAttributes,
    type ReactNode,
    type SelectHTMLAttributes,
    type TextareaHTMLAttributes,
    useId,
} from "react";
import css from "./field.module.css";

interface Labels {
    label: string;
    hint?: ReactNode;
    /** The validation error, shown beside the field and announced to screen readers. */
    error?: string | undefined;
}

interface FieldProps extends InputHTMLAttributes<HTMLInputElement>, Labels {
    /** Trailing content inside the box, such as a button. */
    end?: ReactNode;
}

export function Field({ label, hint, error, end, className = "", ...rest }: FieldProps) {
    const id = useId();
    const input = <input id={id} {...rest} className={css.input} {...ariaProps(id, hint, error)} />;
    return (
        <Labelled id={id} label={label} hint={hint} error={error} className={className}>
            {end ? (
                <span className={css.box}>
                    {input}
                    <span className={css.end}>{end}</span>
                </span>
            ) : (
                input
            )}
        </Labelled>
    );
}

export function TextArea({
    label,
    hint,
    error,
    className = "",
    ...rest
}: TextareaHTMLAttributes<HTMLTextAreaElement> & Labels) {
    const id = useId();
    return (
        <Labelled id={id} label={label} hint={hint} error={error} className={className}>
            <textarea id={id} {...rest} className={css.input} {...ariaProps(id, hint, error)} />
        </Labelled>
    );
}

export function Select({
    label,
    hint,
    error,
    className = "",
    children,
    ...rest
}: SelectHTMLAttributes<HTMLSelectElement> & Labels) {
    const id = useId();
    return (
        <Labelled id={id} label={label} hint={hint} error={error} className={className}>
            <select id={id} {...rest} className={css.input} {...ariaProps(id, hint, error)}>
                {children}
            </select>
        </Labelled>
    );
}

const ariaProps = (id: string, hint: ReactNode, error: string | undefined) => ({
    "aria-invalid": error ? true : undefined,
    "aria-describedby": error || hint ? `${id}-note` : undefined,
});

function Labelled({
    id,
    label,
    hint,
    error,
    className,
    children,
}: Labels & { id: string; className: string; children: ReactNode }) {
    return (
        <div className={`${css.field} ${className}`}>
            <label htmlFor={id}>{label}</label>
            {children}
            {(error || hint) && (
                <p id={`${id}-note`} className={error ? css.error : css.hint}>
                    {error || hint}
                </p>
            )}
        </div>
    );
}
