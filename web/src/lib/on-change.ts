/** Detects possible changes to the user's data on the server. */

import type { Push, UserList } from "@hubbub/sdk";
import { useEffect, useRef } from "react";
import { client } from "./client.ts";

/** Calls `read` for each push that passes `concerns`, and after each connection, since pushes may have been missed. */
export function onChange(concerns: (push: Push) => unknown, read: () => unknown): () => void {
    const { connection } = client.state;
    let readSince: number | null = null;
    const readIfNew = () => {
        const { phase, since } = connection.get();
        if (phase === "ready" && since !== readSince) read();
        readSince = phase === "ready" ? since : null;
    };
    const stops = [connection.subscribe(readIfNew), client.on("push", (push) => void (concerns(push) && read()))];
    readIfNew();
    return () => stops.forEach((stop) => void stop());
}

/** Whether a push says that one of the person's lists has changed. */
export const changes =
    (list: UserList) =>
    (push: Push): boolean =>
        push.ev === "user" && !!push[`${list}_changed`];

/** A burst of pushes leads to one read after this time. */
const SETTLE_MS = 400;

/** Reloads a view's data after pushes that pass `concerns`, and after a reconnect. */
export function useReload(concerns: (push: Push) => unknown, reload: () => unknown): void {
    const newest = useRef({ concerns, reload });
    newest.current = { concerns, reload };
    useEffect(() => {
        let timer: ReturnType<typeof setTimeout> | undefined;
        let isMounted = false;
        const soon = () => {
            if (isMounted)
                timer ??= setTimeout(() => {
                    timer = undefined;
                    newest.current.reload();
                }, SETTLE_MS);
        };
        const stop = onChange((push) => newest.current.concerns(push), soon);
        // The view has just read its data itself.
        isMounted = true;
        return () => {
            stop();
            clearTimeout(timer);
        };
    }, []);
}
