import { type ReactNode, useState } from "react";
import { text } from "@/lib/text/core.ts";
import css from "./markdown.module.css";

/** Text that is hidden until the reader reveals it. */
export function Spoiler({ isQuiet, children }: { isQuiet: boolean; children: ReactNode }) {
    const [isShown, show] = useState(false);
    if (isShown) return <span className={css.shown}>{children}</span>;
    const covered = (
        <span aria-hidden="true" inert>
            {children}
        </span>
    );
    if (isQuiet) return <span className={css.spoiler}>{covered}</span>;
    return (
        // biome-ignore lint/a11y/useSemanticElements: a button cannot be broken into lines
        <span
            role="button"
            tabIndex={0}
            className={css.spoiler}
            aria-label={text("markdown.showSpoiler")}
            onClick={(event) => {
                event.stopPropagation();
                show(true);
            }}
            onKeyDown={(event) => {
                if (event.key !== "Enter" && event.key !== " ") return;
                event.preventDefault();
                show(true);
            }}
        >
            {covered}
        </span>
    );
}
