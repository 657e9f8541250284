/** Positions a floating element beside its anchor, within the viewport. */

const GAP = 6;
const EDGE = 8;

export type Side = "below" | "beside";

export function position(
    element: HTMLElement,
    anchor: DOMRect,
    side: Side = "below",
    align: "start" | "end" = "end",
): void {
    const { width, height } = element.getBoundingClientRect();
    const isRightToLeft = getComputedStyle(element).direction === "rtl";
    const toRight = (align === "start") !== isRightToLeft;
    const clamp = (value: number, size: number, window: number) =>
        Math.max(EDGE, Math.min(value, window - size - EDGE));
    let left: number;
    let top: number;
    if (side === "below") {
        left = toRight ? anchor.left : anchor.right - width;
        const fits = anchor.bottom + GAP + height <= innerHeight - EDGE;
        top = fits ? anchor.bottom + GAP : anchor.top - height - GAP;
    } else {
        const after = anchor.right + GAP;
        const before = anchor.left - width - GAP;
        const isAfter = isRightToLeft ? before < EDGE : after + width <= innerWidth - EDGE;
        left = isAfter ? after : before;
        top = anchor.top;
    }
    element.style.left = `${clamp(left, width, innerWidth)}px`;
    element.style.top = `${clamp(top, height, innerHeight)}px`;
}
