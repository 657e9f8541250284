import { type KeyboardEvent, type ReactNode, useLayoutEffect, useRef } from "react";
import css from "./floating.module.css";
import { position } from "./position.ts";

interface FloatingProps {
    /** The anchor's rectangle. */
    at: DOMRect;
    role: "menu" | "dialog";
    label: string;
    className?: string | undefined;
    onClose: () => void;
    onKeyDown?: (event: KeyboardEvent<HTMLDivElement>) => void;
    children: ReactNode;
}

/** A popover beside its opener, or a bottom sheet on a phone. Restores the focus on closing. */
export function Floating({ at, role, label, className = "", onClose, onKeyDown, children }: FloatingProps) {
    const box = useRef<HTMLDivElement>(null);
    useLayoutEffect(() => {
        const element = box.current;
        if (!element) return;
        const before = document.activeElement;
        element.showPopover?.();
        const put = () => position(element, at, "below", "start");
        put();
        const observer = new ResizeObserver(put);
        observer.observe(element);
        if (!element.contains(document.activeElement)) {
            const find = (what: string) => element.querySelector<HTMLElement>(what);
            (find("[data-focus]") ?? find("button") ?? element).focus();
        }
        return () => {
            observer.disconnect();
            const { activeElement } = document;
            const isFree = !activeElement || activeElement === document.body || element.contains(activeElement);
            if (isFree && before instanceof HTMLElement && before.isConnected) before.focus({ preventScroll: true });
        };
    }, [at]);
    return (
        // biome-ignore lint/a11y/noStaticElementInteractions: its role is a menu or a dialog
        // biome-ignore lint/a11y/useAriaPropsSupportedByRole: both have a label
        <div
            ref={box}
            popover="auto"
            role={role}
            tabIndex={-1}
            aria-label={label}
            className={`${css.floating} ${className}`}
            onToggle={(event) => {
                if ((event as unknown as ToggleEvent).newState === "closed") onClose();
            }}
            onKeyDown={(event) => {
                onKeyDown?.(event);
                if (event.key !== "Escape" || event.defaultPrevented) return;
                event.preventDefault();
                event.stopPropagation();
                onClose();
            }}
        >
            {children}
        </div>
    );
}
