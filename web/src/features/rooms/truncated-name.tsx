import { type ReactNode, useEffect, useRef } from "react";
import css from "./truncated-name.module.css";

interface TruncatedNameProps {
    name: string;
    /** Bold letters are wider, so the name is measured again. */
    isBold: boolean;
    children: ReactNode;
}

/** A name in a link. If it does not fit, it is cut at its end and the link gets a tooltip. */
export function TruncatedName({ name, isBold, children }: TruncatedNameProps) {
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
        <span ref={box} className={css.name}>
            <span>{children}</span>
        </span>
    );
}
