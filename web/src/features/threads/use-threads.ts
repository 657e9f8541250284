import { type ListedThread, listThreads, type RoomId, type ThreadFilter } from "@hubbub/sdk";
import { useEffect } from "react";
import { client } from "@/lib/client.ts";
import { changes, useReload } from "@/lib/on-change.ts";
import { type Paged, usePaged } from "@/lib/use-paged.ts";

/** Only a thread's followers are told of its replies, so the list is also read again after this time. */
const RELOAD_MS = 30_000;

/** The threads of a room, by activity. */
export function useThreads(room: RoomId, filter: ThreadFilter): Paged<ListedThread> {
    const list = usePaged(`${room} ${JSON.stringify(filter)}`, (cursor) =>
        listThreads(client.api, room, filter, cursor),
    );
    // Reloading returns to the first page, so skip it once the user has paged further.
    const reload = () => (list.value?.items.length ?? 0) <= 100 && list.reload();
    const isHere = (id: RoomId) => id === room || list.value?.items.some((thread) => thread.room.id === id);
    useReload(
        (push) =>
            changes("threads")(push) ||
            (((push.ev === "room" && !(push.room === room && push.type === "room.updated")) ||
                push.ev === "thread" ||
                push.ev === "unread") &&
                isHere(push.room)),
        reload,
    );
    useEffect(() => {
        const timer = setTimeout(() => document.hidden || reload(), RELOAD_MS);
        return () => clearTimeout(timer);
    });
    return list;
}
