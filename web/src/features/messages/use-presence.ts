import type { TimelineMessage } from "@hubbub/sdk";
import { useEffect, useRef } from "react";
import { client } from "@/lib/client.ts";

const RECENT_MESSAGES = 60;
const FOLLOWED_MAX = 20;
/** In a busy room the last writers change with every message, and each change is a request. */
const BUSY_INTERVAL_MS = 5_000;

/** Watches the presence of the most recent authors, with one request instead of one per row. */
export function useAuthorsPresence(messages: readonly TimelineMessage[]): void {
    const authors = messages.slice(-RECENT_MESSAGES).map((message) => message.by);
    const newest = [...new Set(authors.reverse())].slice(0, FOLLOWED_MAX).sort();
    const followed = useRef({ ends: [] as (() => void)[], at: 0 }).current;
    const stop = () => followed.ends.forEach((end) => void end());
    useEffect(() => {
        const follow = () => {
            stop();
            followed.ends = newest.map((id) => client.people.watch(id));
            followed.at = performance.now();
        };
        const isBusy = followed.ends.length === FOLLOWED_MAX;
        const timer = setTimeout(follow, isBusy ? followed.at + BUSY_INTERVAL_MS - performance.now() : 0);
        return () => clearTimeout(timer);
    }, [newest.join()]);
    useEffect(() => stop, []);
}
