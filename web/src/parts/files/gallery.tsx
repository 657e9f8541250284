/** The pictures of a room, one at a time on the whole screen. */

import type { Attachment } from "@hubbub/sdk";
import { ChevronLeft, ChevronRight, Download, X, ZoomIn, ZoomOut } from "lucide-react";
import { type KeyboardEvent, useLayoutEffect, useRef, useState } from "react";
import { text } from "@/lib/text/text.ts";
import { IconButton } from "@/ui/button.tsx";
import { logicalKey } from "@/ui/logical-key.ts";
import { useModal } from "@/ui/use-modal.ts";
import css from "./gallery.module.css";
import { shownPictures } from "./shown-picture.ts";
import { sizeOf } from "./size.ts";
import { urlOf, useFileUrl } from "./use-file-url.ts";

const ZOOM_MAX = 8;

export default function Gallery({ pictures, start }: { pictures: readonly Attachment[]; start: number }) {
    const modal = useModal(() => shownPictures.set(null));
    const [{ at, zoom }, setView] = useState({ at: start, zoom: 1 });
    const picture = pictures[at];
    if (!picture) return null;
    const go = (to: number) => setView({ at: Math.min(Math.max(to, 0), pictures.length - 1), zoom: 1 });
    const zoomTo = (to: number) => setView({ at, zoom: Math.min(Math.max(to, 1), ZOOM_MAX) });
    const onKeyDown = (event: KeyboardEvent) => {
        const zoomKeys = {
            "+": () => zoomTo(zoom * 2),
            "=": () => zoomTo(zoom * 2),
            "-": () => zoomTo(zoom / 2),
            0: () => zoomTo(1),
        };
        const pageKeys = {
            ArrowLeft: () => go(at - 1),
            ArrowRight: () => go(at + 1),
            Home: () => go(0),
            End: () => go(pictures.length - 1),
        };
        // While it is zoomed, the arrows move the picture.
        const keys: Record<string, () => void> = zoom > 1 ? zoomKeys : { ...zoomKeys, ...pageKeys };
        const action = keys[logicalKey(event.key)];
        if (!action || event.ctrlKey || event.metaKey || event.altKey) return;
        event.preventDefault();
        action();
    };
    const { id, name, size, width, height, description } = picture;
    return (
        <dialog {...modal.props} className={css.gallery} aria-label={text("gallery.title")} onKeyDown={onKeyDown}>
            <header>
                <p role="status">
                    <bdi>{name}</bdi>
                    <small>
                        {text("gallery.place", { at: at + 1, count: pictures.length })} · {width} × {height} ·{" "}
                        {sizeOf(size)}
                    </small>
                </p>
                <IconButton
                    label={text("gallery.zoomOut")}
                    icon={<ZoomOut size={20} />}
                    aria-disabled={zoom === 1}
                    onClick={() => zoomTo(zoom / 2)}
                />
                <IconButton
                    label={text("gallery.zoomIn")}
                    icon={<ZoomIn size={20} />}
                    aria-disabled={zoom === ZOOM_MAX}
                    onClick={() => zoomTo(zoom * 2)}
                />
                <a href={urlOf(id, "download")} download aria-label={text("files.download", { name })}>
                    <Download size={20} />
                </a>
                <IconButton label={text("common.close")} icon={<X size={20} />} onClick={modal.close} />
            </header>
            <Stage picture={picture} zoom={zoom} onToggle={() => zoomTo(zoom > 1 ? 1 : 2)} />
            <footer>
                <IconButton
                    label={text("gallery.previous")}
                    icon={<ChevronLeft size={22} className="pointing" />}
                    aria-disabled={at === 0}
                    onClick={() => go(at - 1)}
                />
                <p dir="auto">{description}</p>
                <IconButton
                    label={text("gallery.next")}
                    icon={<ChevronRight size={22} className="pointing" />}
                    aria-disabled={at === pictures.length - 1}
                    onClick={() => go(at + 1)}
                />
            </footer>
        </dialog>
    );
}

function Stage({ picture, zoom, onToggle }: { picture: Attachment; zoom: number; onToggle: () => void }) {
    const { id, name, description, width, height, animated } = picture;
    const { src, onError } = useFileUrl(id, animated || zoom > 1 ? "original" : "large");
    const stage = useRef<HTMLDivElement>(null);
    /** The middle of what is shown, as fractions of the picture. */
    const middle = useRef({ x: 0.5, y: 0.5 });
    useLayoutEffect(() => {
        const box = stage.current;
        if (!box) return;
        if (zoom === 1) middle.current = { x: 0.5, y: 0.5 };
        else box.focus();
        const { x, y } = middle.current;
        box.scrollTo(x * box.scrollWidth - box.clientWidth / 2, y * box.scrollHeight - box.clientHeight / 2);
    }, [zoom]);
    return (
        <div
            ref={stage}
            className={css.stage}
            dir="ltr"
            // biome-ignore lint/a11y/noNoninteractiveTabindex: it scrolls while it is zoomed
            tabIndex={0}
            data-zoomed={zoom > 1 || undefined}
            style={{ "--w": width, "--h": height, "--zoom": zoom } as object}
            onScroll={({ currentTarget: box }) => {
                const x = (box.scrollLeft + box.clientWidth / 2) / box.scrollWidth;
                middle.current = { x, y: (box.scrollTop + box.clientHeight / 2) / box.scrollHeight };
            }}
        >
            {/* biome-ignore lint/a11y/useKeyWithClickEvents: the dialog has keys and buttons for zooming */}
            <img key={id} src={src} alt={description ?? name} onClick={onToggle} onError={onError} />
        </div>
    );
}
