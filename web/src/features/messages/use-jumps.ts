/** Jumps to a message that may not be loaded yet, from the URL, a quote, a pin or a date. */

import { asRefusal, type RoomId, type Seq, type Timeline } from "@hubbub/sdk";
import { type RefObject, useEffect, useLayoutEffect, useRef, useState } from "react";
import { client } from "@/lib/client.ts";
import { errorMessage } from "@/lib/error-message.ts";
import { type Jump, jumpers } from "@/lib/jump.ts";
import { attempt } from "@/ui/attempt.ts";
import { toast } from "@/ui/toasts.tsx";
import { covers, type Entry, indexOfSeq } from "./entries.ts";
import { followMove } from "./follow-move.ts";
import type { RowWindow } from "./row-window.ts";

const FLASH_MS = 2_400;

interface JumpsProps {
    room: RoomId;
    target: Seq | null;
    line: Timeline;
    entries: readonly Entry[];
    scroller: RefObject<HTMLElement | null>;
    rows: RowWindow;
}

export function useJumps({ room, target, line, entries, scroller, rows }: JumpsProps) {
    const [jump, setJump] = useState<Jump | null>(target === null ? null : { seq: target, align: "center" });
    const [flashed, setFlashed] = useState<Seq | null>(null);
    const [isFirst, setFirst] = useState(target !== null);
    const loading = useRef<Seq | null>(null);
    const lastTarget = useRef(target);

    useEffect(() => {
        if (target === lastTarget.current) return;
        lastTarget.current = target;
        if (target !== null) setJump({ seq: target, align: "center" });
    }, [target]);

    useEffect(() => {
        const go = (to: Jump) => {
            // On a phone a pane can hide the list, which then cannot scroll.
            if (!scroller.current?.offsetParent) return false;
            setJump(to);
            return true;
        };
        jumpers.set(room, go);
        return () => {
            if (jumpers.get(room) === go) jumpers.delete(room);
        };
    }, [room, scroller]);

    useLayoutEffect(() => {
        if (!jump) return;
        if (!covers(line, jump.seq)) {
            if (loading.current === jump.seq) return;
            loading.current = jump.seq;
            client.timelines
                .loadAround(room, jump.seq)
                .then(() => {
                    // A seq beyond the end of the room means its end.
                    const { applied } = client.timelines.get(room);
                    if (applied < jump.seq) setJump((now) => (now === jump ? { ...jump, seq: applied } : now));
                })
                .catch((error) => {
                    toast(errorMessage(asRefusal(error)));
                    setJump(null);
                    setFirst(false);
                })
                .finally(() => {
                    loading.current = null;
                });
            return;
        }
        const index = Math.min(indexOfSeq(entries, jump.seq), entries.length - 1);
        if (index >= 0) rows.jump(index, jump.align);
        const found = entries[index]?.seq ?? null;
        // Scroll to where the message was, without highlighting a neighbour.
        const gone = found !== jump.seq && line.messages.find(({ seq }) => seq === jump.seq);
        if (jump.align === "center") {
            if (!gone) setFlashed(found);
            // `useMovedTarget` follows the message that the URL names.
            else if (!gone.moved_to || gone.seq !== target) attempt(followMove(gone));
        }
        setJump(null);
        setFirst(false);
    }, [room, jump, line, entries, rows]);

    useEffect(() => {
        if (flashed === null) return;
        const timer = setTimeout(() => setFlashed(null), FLASH_MS);
        return () => clearTimeout(timer);
    }, [flashed]);

    /** Nothing is shown until the message named in the URL has loaded. */
    return { flashed, isWaiting: isFirst && jump !== null && !covers(line, jump.seq) };
}
