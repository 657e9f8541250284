import { useSyncExternalStore } from "react";

/** A phone shows one view at a time: the lists, a room or a pane. */
const PHONE = matchMedia("(max-width: 720px)");

export const isPhone = (): boolean => PHONE.matches;

export const useIsPhone = (): boolean =>
    useSyncExternalStore((changed) => {
        PHONE.addEventListener("change", changed);
        return () => PHONE.removeEventListener("change", changed);
    }, isPhone);
