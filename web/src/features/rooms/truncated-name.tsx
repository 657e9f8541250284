import { type ReactNode, useEffect, useRef } from "react";
import css from "./truncated-name.module.css";

/** The last letters of a name, each with its accents. */
const ENDING = /(\P{M}\p{M}*){1,9}$/u;

interface TruncatedNameProps {
    name: string;
    keepsEnding: boolean;
    /** Bold letters are wider, so the name is measured again. */
    isBold: boolean;
    children: ReactNode;
}

/**
 * A name in a link. If it does not fit, the link gets a tooltip and, with `keepsEnding`, the name is cut in the middle.
 * CSS draws the ending, so the text stays whole for screen readers and for searching the page.
 */
export function TruncatedName({ name, keepsEnding, isBold, children }: TruncatedNameProps) {
    const box = useRef<HTMLSpanElement>(null);
    useEffect(() => {
        const { current } = box;
        if (!current) return;
        const observer = new ResizeObserver(() => {
            const isCut = (current.firstElementChild?.scrollWidth ?? 0) > current.clientWidth;
            if (isCut) current.parentElement?.setAttribute("data-tip", name);
            else current.parentElement?.removeAttribute("data-tip");
        });
        observer.observe(current);
        return () => observer.disconnect();
    }, [name, isBold]);
    return (
        <span ref={box} className={css.name} data-ending={keepsEnding ? ENDING.exec(name)?.[0] : undefined}>
            <span>{children}</span>
        </span>
    );
}
