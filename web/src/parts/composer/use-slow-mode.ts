import type { RoomId } from "@hubbub/sdk";
import { useEffect, useState } from "react";
import { client, useValue } from "@/lib/client.ts";

/** Seconds until slow mode allows the user's next message. */
export function useSlowMode(room: RoomId): number {
    const until = useValue(client.state.slowUntil.of(room));
    const [now, setNow] = useState(Date.now);
    useEffect(() => {
        setNow(Date.now());
        if (until <= Date.now()) return;
        const timer = setInterval(() => {
            setNow(Date.now());
            if (until <= Date.now()) clearInterval(timer);
        }, 1_000);
        return () => clearInterval(timer);
    }, [until]);
    return Math.max(0, Math.ceil((until - now) / 1_000));
}
