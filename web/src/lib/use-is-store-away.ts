import { useEffect, useState } from "react";

/** The pause between two checks, plus up to as much at random. */
const PAUSE_MS = 10_000;

/** Whether the server is up but its database is unreachable. Polls while `isInDoubt`, until the server is ready. */
export function useIsStoreAway(isInDoubt: boolean): boolean {
    const [isAway, setAway] = useState(false);
    useEffect(() => {
        if (!isInDoubt) return setAway(false);
        const ended = new AbortController();
        const check = async () => {
            const readiness = await fetch("/readyz", { signal: ended.signal })
                .then((response) => response.json())
                .catch(() => null);
            if (ended.signal.aborted) return;
            setAway(readiness?.waits_for_store === true);
            if (!readiness?.ready) setTimeout(check, PAUSE_MS * (1 + Math.random()));
        };
        void check();
        return () => ended.abort();
    }, [isInDoubt]);
    return isAway;
}
