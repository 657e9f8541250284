import type { RoomId, UserId } from "@hubbub/sdk";
import { type RefObject, useLayoutEffect, useRef } from "react";
import { startEditing } from "@/lib/editing.ts";
import { focusComposer } from "@/lib/focus-composer.ts";
import { allowedOn, openedTool, selectingIn } from "./actions.ts";
import type { AutoScroll } from "./auto-scroll.ts";
import { type Entry, isMessage, keyOf } from "./entries.ts";
import { answer, openThread } from "./replying.ts";
import type { RowWindow } from "./row-window.ts";
import {
    actOnSelection,
    endSelection,
    mayMove,
    maySelectIn,
    selection,
    selectRangeTo,
    toggleSelected,
} from "./selection.ts";
import { findMessage } from "./use-message.ts";
import { openMenu } from "./use-pointer.ts";

interface KeysProps {
    room: RoomId;
    me: UserId;
    entries: readonly Entry[];
    scroller: RefObject<HTMLElement | null>;
    rows: RowWindow;
    autoScroll: AutoScroll;
    /** Receives the key of the focused row, which stays rendered off screen. */
    setFocused: (key: string | null) => void;
    focused: string | null;
}

/** Keyboard navigation between messages, and shortcuts for the focused one. */
export function useKeys({ room, me, entries, scroller, rows, autoScroll, focused, setFocused }: KeysProps): void {
    const isDue = useRef(false);
    /** Letters are shortcuts only on a row that was reached by keyboard; after a click they are meant for the field. */
    const isByKeyboard = useRef(false);
    const at = focused === null ? -1 : entries.findIndex((entry) => keyOf(entry, me) === focused);
    // The message above a thread belongs to another room, and may have the same key as a reply.
    const focusedRow = () =>
        scroller.current?.querySelector<HTMLElement>(`[data-room="${room}"][data-key="${CSS.escape(focused ?? "")}"]`);

    // A distant row can be focused only after it renders, a few frames later.
    useLayoutEffect(() => {
        if (!isDue.current || at < 0) return;
        isDue.current = false;
        isByKeyboard.current = true;
        if (!autoScroll.isFollowing.get()) rows.jump(at, "nearest");
        let attempts = 0;
        const enter = () => {
            const row = focusedRow();
            row?.focus({ preventScroll: true });
            if (!row?.contains(document.activeElement) && attempts++ < 20) requestAnimationFrame(enter);
        };
        enter();
    });

    // Deleting the focused row loses the focus.
    const isGone = focused !== null && at < 0;
    useLayoutEffect(() => {
        if (isGone && document.activeElement === document.body) scroller.current?.focus({ preventScroll: true });
    }, [isGone, scroller]);

    const go = (index: number) => {
        if (index >= entries.length) {
            focusComposer(room);
            return;
        }
        const entry = entries[Math.max(0, index)];
        if (!entry) return;
        if (index < entries.length - 1) autoScroll.release();
        else if (!autoScroll.moreAfter) autoScroll.follow();
        isDue.current = true;
        setFocused(keyOf(entry, me));
        if (keyOf(entry, me) !== focused) return;
        // Refocus the same row now if the focus is on one of its children. It may not render again, and focusing it
        // later would steal the focus from a menu.
        const row = focusedRow();
        row?.focus();
        if (!row?.contains(document.activeElement)) return;
        isDue.current = false;
        isByKeyboard.current = true;
    };

    const act = (row: HTMLElement, key: string): boolean => {
        const message = findMessage(row.dataset.room ?? room, Number(row.dataset.seq));
        if (!message) return false;
        const allowed = allowedOn(message);
        if (key === "Enter") openMenu(row);
        else if (key === "r" && allowed.reply) answer(message.room, message.seq, room);
        else if (key === "e" && allowed.edit) startEditing(message.room, message.seq);
        else if (key === "t" && allowed.thread) openThread(message);
        else if (key === "x" && message.room === room && maySelectIn(room)) toggleSelected(message);
        else if (key === "m" && mayMove(message))
            openedTool.set({ kind: "move", room: message.room, seq: message.seq });
        else if (key === "Delete" && allowed.delete)
            openedTool.set({ kind: "delete", room: message.room, seq: message.seq });
        else return false;
        return true;
    };

    /** Handles the keys that extend a selection or act on it. */
    const select = (key: string, shiftKey: boolean, isRow: boolean): boolean => {
        const isSelecting = selectingIn.get() === room;
        const entry = isRow ? entries[at] : undefined;
        const message = entry && isMessage(entry) ? entry : null;
        const step = shiftKey && { ArrowUp: -1, ArrowDown: 1 }[key];
        if (step && message && (isSelecting || (isByKeyboard.current && maySelectIn(room)))) {
            const next = entries[at + step];
            if (!isSelecting || !selection.get().some(({ seq }) => seq === message.seq)) toggleSelected(message);
            if (!next || !isMessage(next)) return true;
            selectRangeTo(next);
            go(at + step);
        } else if (!isSelecting) return false;
        else if (key === "Escape") endSelection(room);
        else if (key === "m") actOnSelection("move");
        else if (key === "Delete" || key === "Backspace") actOnSelection("delete");
        else if (message && (key === "x" || key === " ")) (shiftKey ? selectRangeTo : toggleSelected)(message);
        else return false;
        return true;
    };

    const onKeyDown = (event: KeyboardEvent) => {
        const target = event.target as HTMLElement;
        const key = event.key.length === 1 ? event.key.toLowerCase() : event.key;
        const isChord = event.ctrlKey || event.metaKey || event.altKey;
        if (
            event.defaultPrevented ||
            isChord ||
            target.closest("textarea, input, video, audio, [contenteditable], [popover]")
        )
            return;
        const isRow = target.matches("article[data-key]");
        if (select(key, event.shiftKey, isRow)) return event.preventDefault();
        if (key === "ArrowUp") go(at < 0 ? rows.inView[1] : at - 1);
        else if (key === "ArrowDown") go(at < 0 ? rows.inView[1] : at + 1);
        else if (key === "Home") go(0);
        else if (key === "End") go(entries.length - 1);
        else if (key === "Escape") focusComposer(room);
        else if (!(isRow && isByKeyboard.current) && key.length === 1 && key !== " ") {
            // The browser then types the letter into the composer.
            focusComposer(room);
            return;
        } else if (!isRow || !act(target, key)) return;
        event.preventDefault();
    };

    const onFocus = (event: Pick<FocusEvent, "target" | "relatedTarget">) => {
        const row = event.target instanceof Element ? event.target.closest<HTMLElement>("article[data-key]") : null;
        if (row && !isDue.current) {
            // Escape from a menu that the mouse opened returns here, and looks like the keyboard to the browser.
            const from = event.relatedTarget as Element | null;
            const isBack = row.dataset.key === focused && (!from || !!from.closest("[popover], dialog"));
            isByKeyboard.current = row.matches(":focus-visible") && (!isBack || isByKeyboard.current);
            setFocused(row.dataset.room === room ? (row.dataset.key ?? null) : null);
        }
    };
    useLayoutEffect(() => {
        const list = scroller.current;
        list?.addEventListener("keydown", onKeyDown);
        list?.addEventListener("focusin", onFocus);
        return () => {
            list?.removeEventListener("keydown", onKeyDown);
            list?.removeEventListener("focusin", onFocus);
        };
    });

    // A row may have taken the focus before this code was loaded.
    useLayoutEffect(() => {
        if (scroller.current?.contains(document.activeElement))
            onFocus({ target: document.activeElement, relatedTarget: null });
    }, []);
}
