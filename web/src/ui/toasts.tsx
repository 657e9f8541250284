/** Short notes in a lower corner: at most three, each for six seconds. */

import { useSyncExternalStore } from "react";
import { createStore } from "@/lib/store.ts";
import css from "./toasts.module.css";

const SHOWN_MS = 6_000;
const SHOWN_MAX = 3;

interface Toast {
    id: number;
    message: string;
    action?: { label: string; run: () => void } | undefined;
}

const toasts = createStore<readonly Toast[]>([]);
let lastId = 0;

export function toast(message: string, action?: Toast["action"]): void {
    const id = ++lastId;
    toasts.set([...toasts.get(), { id, message, action }].slice(-SHOWN_MAX));
    setTimeout(() => toasts.set(toasts.get().filter((shown) => shown.id !== id)), SHOWN_MS);
}

/** Draws the toasts, clear of any composer. */
export function Toasts() {
    const shown = useSyncExternalStore(toasts.subscribe, toasts.get);
    const composers = shown.length ? [...document.querySelectorAll("[data-composer]")] : [];
    const heights = composers
        .map((composer) => composer.getBoundingClientRect())
        .map(({ top }) => top && innerHeight - top);
    const style = { "--composer-height": `${Math.max(0, ...heights)}px` } as object;
    return (
        <div className={css.toasts} style={style} role="status" aria-live="polite">
            {shown.map(({ id, message, action }) => (
                <div key={id} className={css.toast}>
                    <span>{message}</span>
                    {action && (
                        <button type="button" onClick={action.run}>
                            {action.label}
                        </button>
                    )}
                </div>
            ))}
        </div>
    );
}
