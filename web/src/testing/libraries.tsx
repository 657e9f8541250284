/** Doubles for the libraries that import React. Vitest loads those without the alias to Preact, so they cannot render. */

import { type ComponentProps, type ReactNode, useSyncExternalStore } from "react";
import { navigate } from "wouter/use-browser-location";

/** Every icon is decorative here, and draws nothing. */
export const lucide = new Proxy({}, { has: () => true, get: (_, name) => (name === "then" ? undefined : () => null) });

/** There is no layout to measure, so a virtual list draws this many of its first rows. */
const VISIBLE_ROWS = 6;

export const virtua = {
    VList: ({ children, id, role, "aria-label": label }: ComponentProps<"div"> & { children: ReactNode[] }) => (
        <div {...{ id, role, "aria-label": label }}>{children.slice(0, VISIBLE_ROWS)}</div>
    ),
    Virtualizer: <T,>({ data, children }: { data: T[]; children: (item: T, index: number) => ReactNode }) => (
        <div>{data.slice(0, VISIBLE_ROWS).map(children)}</div>
    ),
};

/** wouter makes `history` dispatch these events. */
function watchLocation(changed: () => void): () => void {
    const events = ["pushState", "replaceState"];
    for (const name of events) addEventListener(name, changed);
    return () => {
        for (const name of events) removeEventListener(name, changed);
    };
}

export const wouter = {
    useLocation: () => [useSyncExternalStore(watchLocation, () => location.pathname), navigate],
    useSearch: () => useSyncExternalStore(watchLocation, () => location.search),
    Link: ({ href = "", onClick, ...props }: ComponentProps<"a">) => (
        <a
            {...props}
            href={href}
            onClick={(event) => {
                onClick?.(event);
                if (!event.defaultPrevented) navigate(href);
                event.preventDefault();
            }}
        />
    ),
};
