import { useSyncExternalStore } from "react";

/** At this width a pane covers the room (src/app/room-page.module.css), so opening a result hides the list. */
const NARROW = matchMedia("(max-width: 980px)");

const isNarrow = () => NARROW.matches;

export const useIsNarrow = (): boolean =>
    useSyncExternalStore((changed) => {
        NARROW.addEventListener("change", changed);
        return () => NARROW.removeEventListener("change", changed);
    }, isNarrow);
