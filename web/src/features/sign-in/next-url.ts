/** Where somebody goes on after signing in: to what they had opened. */

/** The URL in `?next=`, as long as it is one of this page; other sites could be written there as well. */
export function nextUrl(search: string): string {
    const next = new URLSearchParams(search).get("next") ?? "/";
    return /^\/(?![/\\])/.test(next) ? next : "/";
}

/** `route`, which leads on to `next` afterwards. */
export const withNext = (route: string, next: string): string =>
    next === "/" ? route : `${route}?next=${encodeURIComponent(next)}`;
