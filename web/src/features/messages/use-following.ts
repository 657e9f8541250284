import type { Seq } from "@hubbub/sdk";
import { useEffect, useRef } from "react";
import { client, useValue } from "@/lib/client.ts";
import type { ListState } from "./list-state.ts";
import { useMarkRead } from "./use-mark-read.ts";

/** Tells the client whether the reader follows the end of the list, and returns the last message seen there. */
export function useFollowing({ room, line, autoScroll, unread }: ListState): Seq {
    const isFollowing = useValue(autoScroll.isFollowing);
    const seen = useRef(unread.lastRead ?? line.applied);
    if (isFollowing && !line.moreAfter) seen.current = line.applied;
    useMarkRead(room, line, isFollowing);
    useEffect(() => client.timelines.setFollowing(room, isFollowing), [room, isFollowing]);
    return seen.current;
}
