import type { UserId } from "@hubbub/sdk";
import { type ReactNode, useLayoutEffect, useReducer, useRef } from "react";
import { type Entry, keyOf } from "./entries.ts";
import css from "./message-list.module.css";
import type { RowWindow } from "./row-window.ts";

interface DrawnRowsProps {
    rows: RowWindow;
    entries: readonly Entry[];
    me: UserId;
    /** The index of the focused row, which stays rendered off screen; or -1. */
    focused: number;
    draw: (entry: Entry, at: number) => ReactNode;
}

/** Renders the visible rows, plus an overscan. */
export function DrawnRows({ rows, entries, me, focused, draw }: DrawnRowsProps) {
    const box = useRef<HTMLDivElement>(null);
    const [, redraw] = useReducer((count: number) => count + 1, 0);
    const [from, to] = rows.partOf(entries);
    useLayoutEffect(() => rows.attach(box.current, () => redraw()), [rows]);
    // Height changes inside a row are reported by a `ResizeObserver` instead.
    useLayoutEffect(() => rows.drawn(entries, [from, to]), [rows, entries, from, to, rows.jumps]);
    const drawn = entries
        .slice(from, to)
        .map((entry, at) => <div key={keyOf(entry, me)}>{draw(entry, from + at)}</div>);
    const kept = focused < from || focused >= to ? entries[focused] : undefined;
    if (kept) {
        const row = (
            <div key={keyOf(kept, me)} data-kept="true">
                {draw(kept, focused)}
            </div>
        );
        if (focused < from) drawn.unshift(row);
        else drawn.push(row);
    }
    return (
        <div ref={box} className={css.rows}>
            {drawn}
        </div>
    );
}
