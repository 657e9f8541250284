import type { KeyboardEvent, PointerEvent } from "react";
import css from "./resizer.module.css";

const STEP = 20;

interface ResizerProps {
    label: string;
    /** The parent's edge that it sits on, in reading direction. */
    side: "start" | "end";
    width: number;
    min: number;
    max: number;
    onResize: (width: number) => void;
    onReset: () => void;
}

/** An edge that sets the width of its parent: by dragging or the arrow keys. A double click resets it. */
export function Resizer({ label, side, width, min, max, onResize, onReset }: ResizerProps) {
    const isAtRight = (side === "end") !== (document.documentElement.dir === "rtl");
    const resize = (requested: number) => onResize(Math.round(Math.max(min, Math.min(max, requested))));
    const begin = (event: PointerEvent<HTMLElement>) => {
        const edge = event.currentTarget;
        const box = edge.parentElement?.getBoundingClientRect();
        if (!box) return;
        edge.setPointerCapture(event.pointerId);
        const move = ({ clientX }: globalThis.PointerEvent) =>
            resize(isAtRight ? clientX - box.left : box.right - clientX);
        edge.addEventListener("pointermove", move);
        edge.addEventListener("lostpointercapture", () => edge.removeEventListener("pointermove", move), {
            once: true,
        });
    };
    const onKeyDown = (event: KeyboardEvent) => {
        if (event.key !== "ArrowLeft" && event.key !== "ArrowRight") return;
        event.preventDefault();
        resize(width + ((event.key === "ArrowRight") === isAtRight ? STEP : -STEP));
    };
    return (
        // biome-ignore lint/a11y/useSemanticElements: a movable separator is not an <hr>
        <div
            role="separator"
            tabIndex={0}
            aria-orientation="vertical"
            aria-label={label}
            aria-valuemin={min}
            aria-valuemax={max}
            aria-valuenow={width}
            className={css.edge}
            data-side={side}
            onPointerDown={begin}
            onKeyDown={onKeyDown}
            onDoubleClick={onReset}
        />
    );
}
