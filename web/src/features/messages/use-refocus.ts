import type { RoomId, Seq } from "@hubbub/sdk";
import { useEffect } from "react";

/** When a dialog about a message closes and its opener has gone, focuses that message, or else its list. */
export function useRefocus(room: RoomId, seq: Seq): void {
    useEffect(
        () => () => {
            setTimeout(() => {
                if (document.activeElement !== document.body) return;
                const row = document.querySelector<HTMLElement>(`[data-room="${room}"][data-seq="${seq}"]`);
                (row ?? document.querySelector<HTMLElement>(`[data-list="${room}"]`))?.focus({ preventScroll: true });
            });
        },
        [room, seq],
    );
}
