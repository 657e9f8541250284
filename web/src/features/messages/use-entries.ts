import type { RoomId, Timeline } from "@hubbub/sdk";
import { useMemo, useRef } from "react";
import { client, useValue } from "@/lib/client.ts";
import { type Entry, entriesOf } from "./entries.ts";
import { Throttled } from "./throttled.ts";

const BATCH_MAX = 12;

/** The room's timeline, throttled. The user's own messages show at once. */
export function useThrottledTimeline(room: RoomId): { line: Timeline; isBusy: boolean } {
    const throttled = useMemo(
        () =>
            new Throttled(
                client.state.timelines.of(room),
                (next, shown) => next.outgoing !== shown.outgoing,
                // Loading a page does not count as heavy traffic.
                (next, before) => Math.min(next.applied - before.applied, BATCH_MAX),
            ),
        [room],
    );
    return { line: useValue(throttled), isBusy: useValue(throttled.isBusy) };
}

/** The list's entries. The old ones stay on screen while the room reloads. */
export function useEntries(line: Timeline): readonly Entry[] {
    const shown = useRef<readonly Entry[]>([]);
    const entries = useMemo(() => entriesOf(line), [line]);
    if (line.loaded || !shown.current.length) shown.current = entries;
    return shown.current;
}
