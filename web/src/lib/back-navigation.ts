/** Tracks in-app navigation, so that "back" and "close" use the browser's history where possible. */

import { navigate } from "wouter/use-browser-location";

const here = () => location.pathname;
let trail = [here()];

// wouter dispatches these events when it navigates.
addEventListener("pushState", () => {
    trail = [...trail.slice(-50), here()];
});
addEventListener("replaceState", () => {
    trail = [...trail.slice(0, -1), here()];
});
addEventListener("popstate", () => {
    const at = trail.lastIndexOf(here(), -2);
    trail = at >= 0 ? trail.slice(0, at + 1) : [...trail, here()];
});

/**
 * Goes to the parent view: back in history if the previous entry is `path` or matches `kind`, otherwise by replacing
 * the current entry.
 */
export function goUp(path: string, kind?: RegExp): void {
    const before = trail.at(-2);
    if (before === path || (before !== undefined && kind?.test(before))) history.back();
    else navigate(path, { replace: true });
}
