/** The way that led here, so that "back" and "close" are a step back in the browser's history where they can be. */

import { navigate } from "wouter/use-browser-location";

const here = () => location.pathname;
let trail = [here()];

// wouter tells of its own steps by these events.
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
 * Goes to the view that this one stands in: back where one came from there, or from another of its kind; else in place
 * of this view.
 */
export function goUp(path: string, kind?: RegExp): void {
    const before = trail.at(-2);
    if (before === path || (before !== undefined && kind?.test(before))) history.back();
    else navigate(path, { replace: true });
}
