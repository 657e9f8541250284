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
    /** The URL of what it stands beside. */
    back: string;
    actions?: ReactNode;
    children: ReactNode;
}

/** What stands beside a room: its heading, and a way to close it. */
export function Pane({ title, note, back, actions, children }: PaneProps) {
    const pane = useRef<HTMLElement>(null);
    const id = useId();
    // Something inside may take the focus as soon as it is there.
    const [before] = useState(() => document.activeElement);
    useEffect(() => {
        // On a phone it takes the place of what opened it.
        if (document.activeElement === document.body) pane.current?.focus();
        return () => {
            // What had the focus has gone with it: back to what opened it, or to the messages.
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
