import { type ReactNode, useEffect, useRef } from "react";

/** A horizontal scroll container, which is focusable only when it overflows. */
export function Scroller({ className, children }: { className: string | undefined; children: ReactNode }) {
    const box = useRef<HTMLDivElement>(null);
    useEffect(() => {
        const element = box.current;
        if (!element) return;
        const isWide = element.scrollWidth > element.clientWidth || element.scrollHeight > element.clientHeight;
        if (isWide) element.tabIndex = 0;
        else element.removeAttribute("tabindex");
    });
    return (
        <div ref={box} className={className}>
            {children}
        </div>
    );
}
