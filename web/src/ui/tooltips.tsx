/** The page's single tooltip. It shows an element's `data-tip` after a short hover, or on keyboard focus. */

import { useEffect, useRef } from "react";
import { position } from "./position.ts";
import css from "./tooltips.module.css";

const CAN_HOVER = matchMedia("(hover: hover)");
const AFTER_MS = 450;
/** Within this time after one tooltip, the next shows without a delay. */
const SKIP_DELAY_MS = 400;

export default function Tooltips() {
    const tip = useRef<HTMLDivElement>(null);
    useEffect(() => {
        let timer: ReturnType<typeof setTimeout> | undefined;
        let owner: HTMLElement | null = null;
        let hiddenAt = 0;
        const hide = () => {
            clearTimeout(timer);
            if (owner && tip.current?.matches(":popover-open")) {
                tip.current.hidePopover();
                hiddenAt = performance.now();
            }
            owner = null;
        };
        const show = (element: HTMLElement) => {
            const { current } = tip;
            if (!current?.showPopover || !element.isConnected || element.ariaExpanded === "true") return;
            current.textContent = element.dataset.tip ?? "";
            current.showPopover();
            position(
                current,
                element.getBoundingClientRect(),
                element.dataset.tipSide === "beside" ? "beside" : "below",
            );
            if (element.dataset.tipSide !== "beside") centre(current, element.getBoundingClientRect());
        };
        const begin = (event: Event) => {
            const isTouch = event instanceof PointerEvent && (event.pointerType !== "mouse" || !CAN_HOVER.matches);
            const element = event.target instanceof Element ? event.target.closest<HTMLElement>("[data-tip]") : null;
            if (element === owner) return;
            hide();
            const isByKeyboard = event.type === "focusin" && element?.matches(":focus-visible");
            if (!element || isTouch || (event.type === "focusin" && !isByKeyboard)) return;
            owner = element;
            const isReading = performance.now() - hiddenAt < SKIP_DELAY_MS;
            timer = setTimeout(() => show(element), isReading ? 0 : AFTER_MS);
        };
        const ends = ["pointerdown", "keydown", "wheel", "blur"] as const;
        addEventListener("pointerover", begin);
        addEventListener("focusin", begin);
        for (const end of ends) addEventListener(end, hide, { passive: true });
        return () => {
            hide();
            removeEventListener("pointerover", begin);
            removeEventListener("focusin", begin);
            for (const end of ends) removeEventListener(end, hide);
        };
    }, []);
    // Hidden from screen readers, since it repeats the element's accessible name.
    return <div ref={tip} popover="manual" aria-hidden="true" className={css.tip} />;
}

function centre(tip: HTMLElement, { left, width }: DOMRect): void {
    const at = left + width / 2 - tip.offsetWidth / 2;
    tip.style.left = `${Math.max(8, Math.min(at, innerWidth - tip.offsetWidth - 8))}px`;
}
