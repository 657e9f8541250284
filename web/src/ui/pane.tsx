import { X } from "lucide-react";
import { type ReactNode, useEffect, useId, useRef, useState } from "react";
import { goUp } from "@/lib/back-navigation.ts";
import { text } from "@/lib/text/text.ts";
import { IconButton } from "./button.tsx";
import css from "./pane.module.css";

interface PaneProps {
    title: string;
    /** A line below the title. */
    note?: ReactNode;
    /** The URL to go to on closing. */
    back: string;
    actions?: ReactNode;
    children: ReactNode;
}

/** A side pane with a heading and a close button. */
export function Pane({ title, note, back, actions, children }: PaneProps) {
    const pane = useRef<HTMLElement>(null);
    const id = useId();
    // Captured during rendering, since a child may take the focus on mount.
    const [before] = useState(() => document.activeElement);
    useEffect(() => {
        // On a phone, the pane replaces its opener.
        if (document.activeElement === document.body) pane.current?.focus();
        return () => {
            // The focused element was removed with the pane, so focus the opener, or else the messages.
            setTimeout(() => {
                if (document.activeElement !== document.body) return;
                const isThere = before instanceof HTMLElement && before !== document.body && before.isConnected;
                (isThere ? before : document.querySelector<HTMLElement>("[role=log]"))?.focus({ preventScroll: true });
            });
        };
    }, [before]);
    return (
        <section
            ref={pane}
            className={css.pane}
            aria-labelledby={id}
            tabIndex={-1}
            onKeyDown={(event) => {
                if (event.key !== "Escape" || event.defaultPrevented) return;
                event.preventDefault();
                goUp(back);
            }}
        >
            <header className={css.header}>
                <div className={css.title}>
                    <h2 id={id}>{title}</h2>
                    {note && <p>{note}</p>}
                </div>
                {actions}
                <IconButton label={text("common.close")} icon={<X size={18} />} onClick={() => goUp(back)} />
            </header>
            {children}
        </section>
    );
}
