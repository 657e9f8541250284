/** The redirect after signing in. */

/** The URL in `?next=`. Only local URLs are accepted, to prevent an open redirect. */
export function nextUrl(search: string): string {
    const next = new URLSearchParams(search).get("next") ?? "/";
    return /^\/(?![/\\])/.test(next) ? next : "/";
}

/** Adds `?next=` to `route`. */
export const withNext = (route: string, next: string): string =>
    next === "/" ? route : `${route}?next=${encodeURIComponent(next)}`;
