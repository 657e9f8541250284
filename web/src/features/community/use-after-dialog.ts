import { useEffect, useRef } from "react";
import { useValue } from "@/lib/client.ts";
import { openedDialog } from "@/parts/room/open-dialog.ts";

/** Calls `run` whenever a dialog of `openDialog` closes, since it may have changed what the page lists. */
export function useAfterDialog(run: () => unknown): void {
    const isOpen = useValue(openedDialog) !== null;
    const wasOpen = useRef(isOpen);
    useEffect(() => {
        if (wasOpen.current && !isOpen) run();
        wasOpen.current = isOpen;
    });
}
