import { useEffect, useLayoutEffect, useRef } from "react";
import { navigate } from "wouter/use-browser-location";
import { client } from "@/lib/client.ts";
import type { ListState } from "./list-state.ts";

/**
 * Returns a function that goes to the newest message, and calls it when the user sends one. Also loads the newest
 * messages when the URL stops naming an older one.
 */
export function useJumpToPresent({ room, target, line, autoScroll, post }: ListState, hasPane?: boolean) {
    const loadNewest = () => client.timelines.loadNewest(room).catch(() => {});
    const toPresent = async () => {
        // Drops only the message from the URL, so an open pane stays open.
        if (target !== null) navigate(location.pathname.replace(/\/\d+$/, "") + location.search, { replace: true });
        await loadNewest();
        autoScroll.moreAfter = client.timelines.get(room).moreAfter;
        autoScroll.follow();
    };

    const isOpened = useRef(false);
    useEffect(() => {
        const keepsPlace = target !== null || post?.opensAtTop || (hasPane && isOpened.current);
        isOpened.current = true;
        if (!keepsPlace && client.timelines.get(room).moreAfter) void loadNewest();
    }, [room, target]);

    const sent = line.outgoing.at(-1)?.key;
    const lastSent = useRef(sent);
    useLayoutEffect(() => {
        if (sent && sent !== lastSent.current && !autoScroll.isFollowing.get()) void toPresent();
        lastSent.current = sent;
    });
    return toPresent;
}
