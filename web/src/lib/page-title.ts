import { useEffect } from "react";
import { createStore } from "./store.ts";

/** The title for the browser's tab. The shell prefixes the mention count. */
export const pageTitle = createStore("");

export function usePageTitle(title: string): void {
    useEffect(() => {
        pageTitle.set(title);
        return () => pageTitle.set("");
    }, [title]);
}
