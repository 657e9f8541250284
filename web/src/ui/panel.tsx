import type { ReactNode } from "react";
import css from "./panel.module.css";

interface PanelProps {
    title?: string;
    hint?: ReactNode;
    /** An action for the whole panel. */
    action?: ReactNode;
    /** Fields below each other, instead of rows with lines between them. */
    isForm?: boolean;
    isDanger?: boolean;
    children: ReactNode;
}

/** A group of related settings. */
export function Panel({ title, hint, action, isForm, isDanger, children }: PanelProps) {
    return (
        <section className={css.panel}>
            {(title || action) && (
                <header className={css.header}>
                    <div>
                        {title && <h2>{title}</h2>}
                        {hint && <p>{hint}</p>}
                    </div>
                    {action}
                </header>
            )}
            <div className={css.box} data-form={isForm || undefined} data-danger={isDanger || undefined}>
                {children}
            </div>
        </section>
    );
}

interface RowProps {
    icon?: ReactNode;
    title: ReactNode;
    hint?: ReactNode;
    children?: ReactNode;
}

/** One item in a panel, with its controls. */
export function Row({ icon, title, hint, children }: RowProps) {
    return (
        <div className={css.row}>
            {icon && <span className={css.icon}>{icon}</span>}
            <div className={css.words}>
                <p className={css.title}>{title}</p>
                {hint && <p className={css.hint}>{hint}</p>}
            </div>
            {children && <div className={css.controls}>{children}</div>}
        </div>
    );
}

export function Badge({
    kind = "plain",
    children,
}: {
    kind?: "plain" | "accent" | "ok" | "warn" | "danger";
    children: ReactNode;
}) {
    return (
        <span className={css.badge} data-kind={kind}>
            {children}
        </span>
    );
}
