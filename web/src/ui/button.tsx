import type { ButtonHTMLAttributes, ReactNode } from "react";
import css from "./button.module.css";

interface ButtonProps extends ButtonHTMLAttributes<HTMLButtonElement> {
    kind?: "primary" | "plain" | "danger" | "quiet";
    busy?: boolean;
}

export function Button({ kind = "plain", busy = false, className = "", disabled, children, ...rest }: ButtonProps) {
    return (
        <button
            type="button"
            {...rest}
            className={`${css.button} ${css[kind]} ${className}`}
            disabled={disabled || busy}
            aria-busy={busy || undefined}
        >
            {children}
        </button>
    );
}

interface IconButtonProps extends ButtonHTMLAttributes<HTMLButtonElement> {
    /** The tooltip and accessible name. */
    label: string;
    icon: ReactNode;
    pressed?: boolean;
}

export function IconButton({ label, icon, pressed, className = "", ...rest }: IconButtonProps) {
    return (
        <button
            type="button"
            {...rest}
            className={`${css.icon} ${className}`}
            aria-label={label}
            aria-pressed={pressed}
            data-tip={label}
        >
            {icon}
        </button>
    );
}
