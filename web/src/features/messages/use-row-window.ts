import { useEffect, useState } from "react";
import type { AutoScroll } from "./auto-scroll.ts";
import type { Entry } from "./entries.ts";
import { RowWindow } from "./row-window.ts";

/** Off-screen rows are drawn this long after the visible ones. */
const OFF_SCREEN_AFTER_MS = 100;

/** The window of drawn rows. It opens with `first` at the top, or at the end of the list without one. */
export function useRowWindow(autoScroll: AutoScroll, first: Entry | undefined, isBusy: boolean): RowWindow {
    const [rows] = useState(() => new RowWindow(autoScroll, first?.seq ? { seq: first.seq, align: "start" } : null));
    rows.isBusy = isBusy;
    useEffect(() => {
        const timer = setTimeout(() => rows.seen(), OFF_SCREEN_AFTER_MS);
        return () => clearTimeout(timer);
    }, [rows]);
    return rows;
}
