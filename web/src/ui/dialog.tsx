import { X } from "lucide-react";
import { type ReactNode, useId, useLayoutEffect } from "react";
import { text } from "@/lib/text/text.ts";
import { takeTyped } from "@/lib/typed-ahead.ts";
import { IconButton } from "./button.tsx";
import css from "./dialog.module.css";
import { enterTyped } from "./enter-typed.ts";
import { useModal } from "./use-modal.ts";

interface DialogProps {
    title: string;
    onClose: () => void;
    children: ReactNode;
    /** Buttons in the footer. */
    actions?: ReactNode;
    size?: "small" | "medium" | "large";
}

/** A native modal dialog: it traps the focus, closes on Escape and restores the focus. */
export function Dialog({ title, onClose, children, actions, size = "medium" }: DialogProps) {
    const modal = useModal(onClose);
    const id = useId();
    useLayoutEffect(() => {
        // Focus the dialog's field, if it has one.
        const dialog = modal.props.ref.current;
        const field = dialog?.querySelector<HTMLInputElement>("form input:not([type=hidden]), [type=search]");
        field?.focus();
        enterTyped(field, takeTyped());
    }, []);
    return (
        <dialog {...modal.props} className={`${css.dialog} ${css[size]}`} aria-labelledby={id}>
            <div className={css.content}>
                <header className={css.header}>
                    <h2 id={id}>{title}</h2>
                    <IconButton label={text("common.close")} icon={<X size={18} />} onClick={modal.close} />
                </header>
                <div className={css.body}>{children}</div>
                {actions && <footer className={css.actions}>{actions}</footer>}
            </div>
        </dialog>
    );
}
