import type { RoomId, Timeline } from "@hubbub/sdk";
import { useMemo, useRef } from "react";
import { client, useValue } from "@/lib/client.ts";
import { type Entry, entriesOf } from "./entries.ts";
import { Throttled } from "./throttled.ts";

const AT_ONCE_MAX = 12;

/** The room's timeline, not more often than one can read. What the person writes shows at once. */
export function useThrottledTimeline(room: RoomId): { line: Timeline; isBusy: boolean } {
    const throttled = useMemo(
        () =>
            new Throttled(
                client.state.timelines.of(room),
                (next, shown) => next.outgoing !== shown.outgoing,
                // A whole page at once is no traffic.
                (next, before) => Math.min(next.applied - before.applied, AT_ONCE_MAX),
            ),
        [room],
    );
    return { line: useValue(throttled), isBusy: useValue(throttled.isBusy) };
}

/** The rows of the list. A room that is read anew stays on screen until it is there again. */
export function useEntries(line: Timeline): readonly Entry[] {
    const shown = useRef<readonly Entry[]>([]);
    const entries = useMemo(() => entriesOf(line), [line]);
    if (line.loaded || !shown.current.length) shown.current = entries;
    return shown.current;
}
