import { ArrowDown } from "lucide-react";
import { useEffect, useRef, useState } from "react";
import { useListedRooms } from "@/lib/listed-rooms.ts";
import { text } from "@/lib/text/text.ts";
import css from "./mentions-below.module.css";

const MENTIONED = "[data-mentions]";

/** Scrolls to communities with mentions below the visible part of the rail. */
export function MentionsBelow() {
    const place = useRef<HTMLDivElement>(null);
    const [below, setBelow] = useState<ReadonlySet<Element>>(new Set());
    const rooms = useListedRooms();
    const tiles = () => [...(place.current?.previousElementSibling?.querySelectorAll(MENTIONED) ?? [])];
    // Mentions change with the rooms.
    useEffect(() => {
        const hidden = new Set<Element>();
        const onIntersect = (entries: IntersectionObserverEntry[]) => {
            for (const { target, isIntersecting, boundingClientRect, rootBounds } of entries) {
                if (!isIntersecting && boundingClientRect.top > (rootBounds?.top ?? 0)) hidden.add(target);
                else hidden.delete(target);
            }
            setBelow(new Set(hidden));
        };
        const observer = new IntersectionObserver(onIntersect, { root: place.current?.previousElementSibling ?? null });
        for (const tile of tiles()) observer.observe(tile);
        if (!tiles().length) setBelow(hidden);
        return () => observer.disconnect();
    }, [rooms]);
    const show = () => {
        const next = tiles().find((tile) => below.has(tile));
        next?.scrollIntoView({ block: "center" });
        next?.querySelector("a")?.focus({ preventScroll: true });
    };
    return (
        <div ref={place} className={css.place}>
            {below.size > 0 && (
                <button
                    type="button"
                    className={css.below}
                    aria-label={text("rooms.mentionsBelow")}
                    data-tip={text("rooms.mentionsBelow")}
                    data-tip-side="beside"
                    onClick={show}
                >
                    <ArrowDown size={14} />
                </button>
            )}
        </div>
    );
}
