/** Short notes in a lower corner: at most three, each for six seconds. */

import { createStore } from "@/lib/store.ts";

const SHOWN_MS = 6_000;
const SHOWN_MAX = 3;

interface Toast {
    id: number;
    message: string;
    action?: { label: string; run: () => void } | undefined;
}

export const toasts = createStore<readonly Toast[]>([]);
let lastId = 0;

export function toast(message: string, action?: Toast["action"]): void {
    const id = ++lastId;
    toasts.set([...toasts.get(), { id, message, action }].slice(-SHOWN_MAX));
    setTimeout(() => toasts.set(toasts.get().filter((shown) => shown.id !== id)), SHOWN_MS);
}
