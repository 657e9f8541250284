import { X } from "lucide-react";
import { type ReactNode, useId, useLayoutEffect, useRef } from "react";
import { text } from "@/lib/text/text.ts";
import { takeTyped } from "@/lib/typed-ahead.ts";
import { IconButton } from "./button.tsx";
import css from "./dialog.module.css";
import { enterTyped } from "./enter-typed.ts";

interface DialogProps {
    title: string;
    onClose: () => void;
    children: ReactNode;
    /** Buttons at its end. */
    actions?: ReactNode;
    size?: "small" | "medium" | "large";
}

/** The browser's own dialog: it keeps the focus inside, ends by Escape, and gives the focus back. */
export function Dialog({ title, onClose, children, actions, size = "medium" }: DialogProps) {
    const dialog = useRef<HTMLDialogElement>(null);
    const id = useId();
    // At once: what is typed before it is open would go elsewhere.
    useLayoutEffect(() => {
        const before = document.activeElement;
        dialog.current?.showModal();
        // Where there is something to type, that is what it was opened for.
        const field = dialog.current?.querySelector<HTMLInputElement>("form input:not([type=hidden]), [type=search]");
        field?.focus();
        enterTyped(field, takeTyped());
        return () => {
            if (before instanceof HTMLElement && before.isConnected) before.focus();
        };
    }, []);
    return (
        // biome-ignore lint/a11y/useKeyWithClickEvents: Escape closes a dialog by itself
        <dialog
            ref={dialog}
            className={`${css.dialog} ${css[size]}`}
            aria-labelledby={id}
            onClose={onClose}
            onClick={(event) => {
                // A click beside the content is one on the dialog itself.
                if (event.target === dialog.current) dialog.current?.close();
            }}
        >
            <div className={css.content}>
                <header className={css.header}>
                    <h2 id={id}>{title}</h2>
                    <IconButton
                        label={text("common.close")}
                        icon={<X size={18} />}
                        onClick={() => dialog.current?.close()}
                    />
                </header>
                <div className={css.body}>{children}</div>
                {actions && <footer className={css.actions}>{actions}</footer>}
            </div>
        </dialog>
    );
}
