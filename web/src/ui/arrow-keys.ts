import type { KeyboardEvent as ReactKeyboardEvent } from "react";

const STEPS: Record<string, number> = {
    ArrowDown: 1,
    ArrowUp: -1,
    Home: Number.NEGATIVE_INFINITY,
    End: Number.POSITIVE_INFINITY,
};

/** For a key in a list: arrows move between its links and buttons, Home and End go to its ends. */
export function moveByArrows(event: KeyboardEvent | ReactKeyboardEvent, list = event.currentTarget as Element): void {
    const step = STEPS[event.key];
    const { target } = event;
    const isTaken =
        event.altKey || event.ctrlKey || event.metaKey || (target as HTMLElement).matches("input, textarea");
    if (step === undefined || isTaken) return;
    const all = list.querySelectorAll<HTMLElement>("a[href], button:not(:disabled)");
    const items = [...all].filter((item) => item.offsetParent !== null && item.tabIndex >= 0);
    const at = items.indexOf((target as HTMLElement).closest<HTMLElement>("a, button") ?? (target as HTMLElement));
    const next = items[Math.max(0, Math.min(items.length - 1, at + step))];
    if (!next) return;
    event.preventDefault();
    next.focus();
}
