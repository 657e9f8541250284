import { type PointerEvent, useRef, useState } from "react";

/** A finger that moves less than this is tapping. */
const START_PX = 12;
/** Letting go beyond this distance completes the swipe. */
export const SWIPE_PX = 88;

/** Follows a finger sideways. The element needs `touch-action: pan-y`, so that scrolling cancels the swipe. */
export function useSwipe(onSwipe: (side: "left" | "right") => void) {
    const start = useRef<number | null>(null);
    const [offset, setOffset] = useState(0);
    const distanceOf = ({ clientX }: PointerEvent) => clientX - (start.current ?? clientX);
    const cancel = () => {
        start.current = null;
        setOffset(0);
    };
    const props = {
        onPointerDown: ({ pointerType, isPrimary, target, clientX }: PointerEvent) => {
            const isControl = (target as Element).closest("[data-reply], textarea, input, video, audio, [role=slider]");
            if (pointerType === "touch" && isPrimary && !isControl) start.current = clientX;
            else cancel();
        },
        onPointerMove: (event: PointerEvent) => {
            const distance = distanceOf(event);
            setOffset(Math.abs(distance) < START_PX ? 0 : distance);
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
