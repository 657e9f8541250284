import { ZoomIn, ZoomOut } from "lucide-react";
import { type KeyboardEvent, type PointerEvent, useEffect, useId, useRef } from "react";
import { text } from "@/lib/text/text.ts";
import { type Crop, dragged, ZOOM_MAX, zoomed, zoomOf } from "./crop.ts";
import css from "./cropper.module.css";

/** One key press moves the picture by this fraction of the frame, or zooms by this factor. */
const KEY_STEP = 0.05;
const KEY_ZOOM = 1.1;
/** Pixels of scrolling that double the zoom. */
const WHEEL_DOUBLES = 500;

interface CropperProps {
    /** Already decoded. */
    picture: HTMLImageElement;
    crop: Crop;
    onChange: (change: (crop: Crop) => Crop) => void;
}

/** A picture under a fixed frame, moved and zoomed by mouse, fingers or keys. */
export function Cropper({ picture, crop, onChange }: CropperProps) {
    const hint = useId();
    const frame = useRef<HTMLDivElement>(null);
    const pointers = useRef(new Map<number, { x: number; y: number }>()).current;
    // A dialog would start on the slider, where the arrow keys zoom.
    useEffect(() => frame.current?.parentElement?.focus(), []);
    const move = (right: number, down: number) => onChange((crop) => dragged(picture, crop, right, down));
    const zoomBy = (factor: number) => onChange((crop) => zoomed(picture, crop, zoomOf(picture, crop) * factor));

    const onPointerMove = ({ pointerId, clientX: x, clientY: y }: PointerEvent) => {
        const before = pointers.get(pointerId);
        if (!before || !frame.current) return;
        const other = [...pointers.values()].find((pointer) => pointer !== before);
        pointers.set(pointerId, { x, y });
        // Each of two fingers moves the picture half of the way.
        const scale = frame.current.clientWidth * pointers.size;
        move((x - before.x) / scale, (y - before.y) / scale);
        const distance = other && Math.hypot(before.x - other.x, before.y - other.y);
        if (distance) zoomBy(Math.hypot(x - other.x, y - other.y) / distance);
    };
    const keys: Record<string, () => void> = {
        ArrowLeft: () => move(-KEY_STEP, 0),
        ArrowRight: () => move(KEY_STEP, 0),
        ArrowUp: () => move(0, -KEY_STEP),
        ArrowDown: () => move(0, KEY_STEP),
        "+": () => zoomBy(KEY_ZOOM),
        "=": () => zoomBy(KEY_ZOOM),
        "-": () => zoomBy(1 / KEY_ZOOM),
    };
    const onKeyDown = (event: KeyboardEvent) => {
        const run = keys[event.key];
        if (!run || event.ctrlKey || event.metaKey || event.altKey) return;
        event.preventDefault();
        run();
    };
    const percent = (pixels: number) => `${(100 * pixels) / crop.side}%`;
    const placed = { left: percent(-crop.left), top: percent(-crop.top), width: percent(picture.width) };
    const zoom = zoomOf(picture, crop);
    return (
        <>
            <div
                className={css.stage}
                role="application"
                // biome-ignore lint/a11y/noNoninteractiveTabindex: ARIA has no role for a slider with two axes
                tabIndex={0}
                aria-label={text("avatar.position")}
                aria-describedby={hint}
                onKeyDown={onKeyDown}
                onPointerDown={({ currentTarget, pointerId, button, clientX: x, clientY: y }) => {
                    if (button) return;
                    currentTarget.setPointerCapture(pointerId);
                    pointers.set(pointerId, { x, y });
                }}
                onPointerMove={onPointerMove}
                onPointerUp={({ pointerId }) => pointers.delete(pointerId)}
                onPointerCancel={({ pointerId }) => pointers.delete(pointerId)}
                onWheel={(event) => {
                    event.preventDefault();
                    zoomBy(2 ** (-event.deltaY / WHEEL_DOUBLES));
                }}
            >
                <div ref={frame} className={css.frame}>
                    <img src={picture.src} alt="" style={placed} />
                </div>
            </div>
            <div className={css.zoom}>
                <ZoomOut size={18} />
                <input
                    type="range"
                    aria-label={text("avatar.zoom")}
                    aria-valuetext={`${Math.round(zoom * 100)} %`}
                    min={1}
                    max={ZOOM_MAX}
                    step={0.05}
                    value={zoom}
                    onChange={({ currentTarget: { value } }) =>
                        onChange((crop) => zoomed(picture, crop, Number(value)))
                    }
                />
                <ZoomIn size={18} />
                <span className={css.sample}>
                    <img src={picture.src} alt="" style={placed} />
                </span>
            </div>
            <p id={hint} className={css.hint}>
                {text("avatar.cropHint")}
            </p>
        </>
    );
}
