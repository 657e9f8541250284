import { type RefObject, useLayoutEffect } from "react";
import { useValue } from "@/lib/client.ts";
import { takeTyped } from "@/lib/typed-ahead.ts";
import { focusRequests } from "@/parts/search/open-search.ts";

/** The last request that was handled. It is kept here because the field is mounted again with each room. */
let handled = 0;

/** Focuses the search field when a shortcut or a button asks for it, and hands over what was typed in the meantime. */
export function useFocusRequests(
    field: RefObject<HTMLInputElement | null>,
    onTyped: (words: string, isEntered: boolean) => void,
): void {
    const requests = useValue(focusRequests);
    // Runs before the paint, so that no key goes to another field.
    useLayoutEffect(() => {
        if (requests === handled) return;
        handled = requests;
        field.current?.focus();
        field.current?.select();
        const [words = "", ...entered] = takeTyped().split("\n");
        // An Enter without words was meant for the control that opened the field.
        if (words) onTyped(words, entered.length > 0);
    }, [requests]);
}
