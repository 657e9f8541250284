import { asRefusal, type Refusal, type RoomId, type Timeline } from "@hubbub/sdk";
import { type RefObject, useCallback, useEffect, useRef, useState } from "react";
import { client, useConnection } from "@/lib/client.ts";

/** Pages are prefetched this many screens ahead. */
const AHEAD = 2;

interface Pages {
    /** To be called when the list was scrolled. */
    loadIfNeeded: () => void;
    failure: Refusal | null;
    retry: () => void;
}

/** Loads older and newer pages as the reader approaches either end of the window. */
export function usePages(room: RoomId, line: Timeline, scroller: RefObject<HTMLElement | null>): Pages {
    const [failure, setFailure] = useState<Refusal | null>(null);
    const isBusy = useRef(false);
    /** The messages at the time of the last call that was skipped because a page was loading. */
    const skippedAt = useRef<Timeline["messages"] | null>(null);
    const isStopped = useRef(false);
    const { phase } = useConnection();

    const loadIfNeeded = useCallback(() => {
        const element = scroller.current;
        const { messages, moreBefore, moreAfter } = client.timelines.get(room);
        skippedAt.current = isBusy.current ? messages : null;
        if (!element || isBusy.current || isStopped.current) return;
        const { scrollTop, scrollHeight, clientHeight } = element;
        const isNearStart = moreBefore && scrollTop < clientHeight * AHEAD;
        const isNearEnd = moreAfter && scrollHeight - scrollTop - clientHeight < clientHeight * AHEAD;
        if (!clientHeight || (!isNearStart && !isNearEnd)) return;
        isBusy.current = true;
        const load = isNearStart ? client.timelines.loadOlder(room) : client.timelines.loadNewer(room);
        load.catch((error) => {
            isStopped.current = true;
            setFailure(asRefusal(error));
        }).finally(() => {
            isBusy.current = false;
            // A page is discarded if a jump has replaced the window meanwhile. No render follows then, so check here.
            if (skippedAt.current === client.timelines.get(room).messages) loadIfNeeded();
        });
    }, [room, scroller]);

    const retry = useCallback(() => {
        isStopped.current = false;
        setFailure(null);
        loadIfNeeded();
    }, [loadIfNeeded]);

    // One page may not have been enough.
    useEffect(loadIfNeeded, [loadIfNeeded, line.messages]);
    useEffect(() => {
        if (phase === "ready" && isStopped.current) retry();
    }, [phase, retry]);
    return { loadIfNeeded, failure, retry };
}
