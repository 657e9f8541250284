import { useEffect, useMemo } from "react";
import { client } from "@/lib/client.ts";
import { attempt } from "@/ui/attempt.ts";
import { followMove } from "./follow-move.ts";
import { followOldLink } from "./follow-old-link.ts";
import type { ListState } from "./list-state.ts";

/** How far the estimate of the server's clock may be off. */
const CLOCK_ERROR_MS = 1_000;

/**
 * Redirects a link to a moved message. A cached timeline shows the message at first, and learns of the move only when
 * it has caught up. A move made while the message is open does not redirect.
 */
export function useMovedTarget({ room, target, line }: ListState): void {
    const openedAt = useMemo(() => performance.now(), [target]);
    const moved = target ? line.messages.find(({ seq, moved_to }) => seq === target && moved_to) : undefined;
    useEffect(() => {
        if (!moved) return;
        const event = line.recent.find(({ type, data }) => type === "message.deleted" && data.target === moved.seq);
        const isLive =
            event && client.serverNow() - Date.parse(event.ts) < performance.now() - openedAt - CLOCK_ERROR_MS;
        if (!isLive) attempt(followMove(moved, { replace: true }));
    }, [moved?.seq]);
    const hasExpired = !!target && line.loaded && !line.moreBefore && target < (line.messages[0]?.seq ?? line.applied);
    useEffect(() => {
        if (hasExpired) attempt(followOldLink(room, target));
    }, [room, target, hasExpired]);
}
