import type { Message, RoomId, Seq } from "@hubbub/sdk";
import { useEffect, useSyncExternalStore } from "react";
import { client, useValue } from "@/lib/client.ts";
import { attempt } from "@/ui/attempt.ts";
import { followMove } from "./follow-move.ts";
import { followOldLink } from "./follow-old-link.ts";

/** Leaves a thread for its new place once all of it has moved. A URL that names a reply follows that reply instead. */
export function useMovedThread(thread: RoomId, first: Message | null | undefined, target: Seq | null): void {
    const timeline = client.state.timelines.of(thread);
    const hasMoved = useSyncExternalStore(timeline.subscribe, () => {
        const { loaded, messages } = timeline.get();
        return !!first?.moved_to && loaded && messages.every(({ deleted }) => deleted);
    });
    useEffect(() => {
        if (first && hasMoved && target === null) attempt(followMove(first, { replace: true, opensThread: true }));
    }, [thread, hasMoved]);
    const isGone = useValue(client.state.failures.of(thread))?.code === "not_found";
    useEffect(() => {
        if (isGone) attempt(followOldLink(thread, target ?? 0));
    }, [thread, target, isGone]);
}
