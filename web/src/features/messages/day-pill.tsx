import type { RoomId, TimelineMessage } from "@hubbub/sdk";
import { type RefObject, useEffect, useState } from "react";
import { type Entry, isMessage, timeOfEntry } from "./entries.ts";
import css from "./pills.module.css";
import type { RowWindow } from "./row-window.ts";
import { DayButton } from "./separator.tsx";

/** The strip at the top of the list that the pill takes up. */
const PILL_PX = 44;

interface DayPillProps {
    room: RoomId;
    entries: readonly Entry[];
    rows: RowWindow;
    scroller: RefObject<HTMLElement | null>;
}

/** Keeps the day of the topmost message in sight once its separator has scrolled away. */
export function DayPill({ room, entries, rows, scroller }: DayPillProps) {
    const [top, setTop] = useState<TimelineMessage | null>(null);
    useEffect(() => {
        const element = scroller.current;
        if (!element) return;
        let frame = 0;
        const update = () => {
            frame = 0;
            const entry = entries[rows.inView[0] - 1];
            setTop(entry && isMessage(entry) && !hasSeparatorAtTop(element) ? entry : null);
        };
        const scheduleUpdate = () => {
            frame ||= requestAnimationFrame(update);
        };
        // It also reports once at the start.
        const observer = new ResizeObserver(scheduleUpdate);
        observer.observe(element);
        element.addEventListener("scroll", scheduleUpdate, { passive: true });
        return () => {
            observer.disconnect();
            element.removeEventListener("scroll", scheduleUpdate);
            cancelAnimationFrame(frame);
        };
    }, [entries, rows, scroller]);
    if (!top) return null;
    return (
        <div className={css.day}>
            <DayButton room={room} seq={top.seq} ts={timeOfEntry(top)} />
        </div>
    );
}

function hasSeparatorAtTop(scroller: HTMLElement): boolean {
    const edge = scroller.getBoundingClientRect().top;
    return [...scroller.querySelectorAll("[data-day]")].some((separator) => {
        const { top, bottom } = separator.getBoundingClientRect();
        return top < edge + PILL_PX && bottom > edge && !separator.closest("[data-kept]");
    });
}
