import { type PointerEvent, type SyntheticEvent, useEffect, useRef, useState } from "react";
import { momentOf } from "@/lib/format.ts";
import { createStore, type Store } from "@/lib/store.ts";
import { openedTool } from "./actions.ts";

const LONG_PRESS_MS = 450;
const STILL_PX = 10;

interface Press {
    row: HTMLElement;
    timer: ReturnType<typeof setTimeout>;
    isLong: boolean;
    x: number;
    y: number;
}

export const rowOf = (target: EventTarget | null): HTMLElement | null =>
    target instanceof Element ? target.closest<HTMLElement>("article[data-seq]") : null;

/** The room or thread whose list holds the element. */
export const listOf = (element: Element): string => element.closest<HTMLElement>("[data-list]")?.dataset.list ?? "";

/** Opens a row's menu at a point, or else near the row's start. */
export function openMenu(row: HTMLElement, x?: number, y?: number): void {
    const { room = "", seq } = row.dataset;
    const { left, top, height } = row.getBoundingClientRect();
    const at = x || y ? new DOMRect(x, y, 0, 0) : new DOMRect(left + 68, top + Math.min(height, 48), 0, 0);
    openedTool.set({ kind: "menu", room, seq: Number(seq), at, list: listOf(row) });
}

/** Delegated pointer listeners for all rows, which place the toolbar and open the menu. */
export function usePointer() {
    const [active] = useState<Store<HTMLElement | null>>(() => createStore<HTMLElement | null>(null));
    const [isUsed, use] = useState(false);
    const press = useRef<Press | null>(null);
    const endPress = () => {
        if (press.current) clearTimeout(press.current.timer);
        press.current = null;
    };
    /** Open the menu on release, since lifting the finger would otherwise dismiss it. */
    const release = () => {
        const { row, isLong = false, x = 0, y = 0 } = press.current ?? {};
        endPress();
        if (row && isLong) setTimeout(() => openMenu(row, x, y));
    };
    useEffect(() => endPress, []);

    const activate = (row: HTMLElement | null) => {
        if (row) use(true);
        active.set(row);
    };
    const props = {
        onPointerOver: (event: PointerEvent) => {
            const row = event.pointerType === "mouse" && !event.buttons ? rowOf(event.target) : null;
            if (row) activate(row);
            // Set on hover, because formatting long dates is slow.
            const time = row && (event.target as Element).closest("time");
            if (time) time.title ||= momentOf(time.dateTime);
        },
        onPointerLeave: () => {
            if (!active.get()?.contains(document.activeElement)) active.set(null);
        },
        onFocus: (event: SyntheticEvent) => {
            const row = rowOf(event.target);
            if (row?.matches(":focus-visible, :has(:focus-visible)")) activate(row);
        },
        onContextMenu: (event: { target: EventTarget; clientX: number; clientY: number; preventDefault(): void }) => {
            const row = rowOf(event.target);
            const isTheirs =
                event.target instanceof Element && event.target.closest("a, img, textarea, [contenteditable]");
            // Keep the browser's own menu for links and selected text.
            if (!row || isTheirs || !getSelection()?.isCollapsed) return;
            event.preventDefault();
            use(true);
            if (press.current) press.current.isLong = true;
            else openMenu(row, event.clientX, event.clientY);
        },
        onPointerDown: (event: PointerEvent) => {
            const row = event.pointerType === "touch" ? rowOf(event.target) : null;
            if (!row) return;
            endPress();
            const timer = setTimeout(() => {
                if (press.current) press.current.isLong = true;
                navigator.vibrate?.(10);
                use(true);
            }, LONG_PRESS_MS);
            press.current = { row, timer, isLong: false, x: event.clientX, y: event.clientY };
        },
        onPointerMove: (event: PointerEvent) => {
            const from = press.current;
            if (from && Math.hypot(event.clientX - from.x, event.clientY - from.y) > STILL_PX) endPress();
        },
        onPointerUp: release,
        onPointerCancel: release,
    };
    return { active, isUsed, use, props };
}
