import { type RefObject, useEffect, useState } from "react";
import { AutoScroll } from "./auto-scroll.ts";

const UP_KEYS = ["PageUp", "Home", "ArrowUp"];

/** Keeps a list scrolled to its end until the reader scrolls up. */
export function useAutoScroll(scroller: RefObject<HTMLElement | null>, isFollowing: boolean): AutoScroll {
    const [autoScroll] = useState(() => new AutoScroll(() => scroller.current, isFollowing));
    useEffect(() => {
        const element = scroller.current;
        if (!element) return;
        let touchedAt = 0;
        const ends = new AbortController();
        const options = { passive: true, signal: ends.signal };
        const wheel = (event: WheelEvent) => {
            if (event.deltaY < 0 && !event.ctrlKey) autoScroll.release();
        };
        const touch = (event: TouchEvent) => {
            const y = event.touches[0]?.clientY ?? 0;
            if (event.type === "touchstart") touchedAt = y;
            else if (y - touchedAt > 4) autoScroll.release();
        };
        const key = (event: KeyboardEvent) => {
            if (UP_KEYS.includes(event.key) || (event.key === " " && event.shiftKey)) autoScroll.release();
        };
        const press = (event: PointerEvent) => {
            if (event.pointerType === "mouse" && event.button !== 2) autoScroll.press(true);
        };
        // Releasing a scrollbar fires no event, so detect it on the next pointer move.
        const move = (event: PointerEvent) => {
            if (event.buttons === 0) autoScroll.press(false);
        };
        element.addEventListener("wheel", wheel, options);
        element.addEventListener("touchstart", touch, options);
        element.addEventListener("touchmove", touch, options);
        element.addEventListener("keydown", key, options);
        element.addEventListener("pointerdown", press, options);
        addEventListener("pointerup", () => autoScroll.press(false), options);
        addEventListener("pointermove", move, options);
        return () => ends.abort();
    }, [autoScroll, scroller]);
    return autoScroll;
}
