import { type PointerEvent, type TouchEvent, useRef, useState } from "react";

/** A finger that moves less than this is tapping. */
const START_PX = 12;
/** Letting go beyond this distance completes the swipe. */
export const SWIPE_PX = 88;

/** Follows a finger sideways. The element needs `touch-action: pan-y`, so that scrolling cancels the swipe. */
export function useSwipe(onSwipe: (side: "left" | "right") => void) {
    const start = useRef<{ x: number; y: number; isSideways: boolean } | null>(null);
    const [offset, setOffset] = useState(0);
    const distanceOf = ({ clientX }: PointerEvent) => (start.current?.isSideways ? clientX - start.current.x : 0);
    const cancel = () => {
        start.current = null;
        setOffset(0);
    };
    const props = {
        onPointerDown: ({ pointerType, isPrimary, target, clientX, clientY }: PointerEvent) => {
            const isControl = (target as Element).closest("[data-reply], textarea, input, video, audio, [role=slider]");
            if (pointerType === "touch" && isPrimary && !isControl)
                start.current = { x: clientX, y: clientY, isSideways: false };
            else cancel();
        },
        onPointerMove: (event: PointerEvent) => {
            const from = start.current;
            if (!from) return;
            from.isSideways ||= Math.abs(event.clientX - from.x) > Math.max(START_PX, Math.abs(event.clientY - from.y));
            setOffset(distanceOf(event));
        },
        // Otherwise Chromium takes a quick swipe for a fling, and swallows the next tap to stop it.
        onTouchMove: (event: TouchEvent) => {
            if (start.current?.isSideways && event.cancelable) event.preventDefault();
        },
        onPointerUp: (event: PointerEvent) => {
            const distance = distanceOf(event);
            cancel();
            if (Math.abs(distance) >= SWIPE_PX) onSwipe(distance > 0 ? "right" : "left");
        },
        onPointerCancel: cancel,
    };
    return { offset, props };
}
