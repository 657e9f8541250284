/** Feeds the stream from the room list, plus replies and older followed threads, which only REST provides. */

import {
    type InboxItem,
    type ListedThread,
    listFollowedThreads,
    listMentions,
    type Push,
    type RoomId,
} from "@hubbub/sdk";
import { useLayoutEffect, useState } from "react";
import { client, useValue } from "@/lib/client.ts";
import { useListedRooms } from "@/lib/listed-rooms.ts";
import { useLevels } from "@/lib/notification-levels.ts";
import { useReload } from "@/lib/on-change.ts";
import { roomMarks } from "@/lib/room-marks.ts";
import { useLoaded } from "@/lib/use-loaded.ts";
import { beingMarked, marker } from "./marker.ts";
import { type Item, Stream } from "./stream.ts";
import { byUrgency, lastRead, unreadRooms } from "./unread-rooms.ts";

interface Personal {
    readonly mentions: readonly InboxItem[];
    readonly threads: readonly ListedThread[];
}

export const bringsMentions = (push: Push): boolean =>
    push.ev === "notify" || (push.ev === "sync" && Object.values(push.badges ?? {}).some(([, , count]) => count));

/** The rooms whose unread items a push may have removed. */
function recounted(push: Push): RoomId[] {
    if (push.ev === "read") return [push.room];
    return push.ev === "sync" ? Object.keys(push.badges ?? {}) : [];
}

/** Reads the first page of each list, and adds their unread threads to the client's rooms. */
async function readPersonal(): Promise<Personal> {
    await client.ready();
    const [mentioned, followed] = await Promise.all([listMentions(client.api), listFollowedThreads(client.api)]);
    const mentions = mentioned.items.filter(({ unread }) => unread);
    const threads = followed.items.filter(({ unread }) => unread);
    // Later entries replace earlier ones, which know less about the read marker.
    const badges = new Map<RoomId, number[] | undefined>();
    for (const mark of Object.values(roomMarks.get())) if (mark?.unread_from) badges.set(mark.room, undefined);
    for (const { message, parent } of mentions) if (parent) badges.set(message.room, [message.seq, message.seq - 1]);
    for (const { room, read } of threads) badges.set(room.id, [room.head, read]);
    const known = client.state.rooms.get();
    await Promise.all([...badges].map(([room, badge]) => known.has(room) || client.directory.find(room, badge)));
    return { mentions, threads };
}

/** The stream stays empty while `isLoading`, so that its order does not change under the reader. */
export function useStream() {
    const { value: personal, refusal, reload, change } = useLoaded("personal", readPersonal);
    const { mentions = [], threads = [] } = personal ?? {};
    /** The mentions as they were when an item was marked, for an undo: the server counts them as read by then. */
    const [kept] = useState(() => new WeakMap<Item, readonly InboxItem[]>());
    const [stream] = useState(
        () =>
            new Stream({
                ...marker,
                read(item, seen) {
                    marker.read(item, seen);
                    change((before) => {
                        if (!kept.has(item)) kept.set(item, before.mentions);
                        // Otherwise they would show again if the room returns with newer messages.
                        return without(before, item.room, seen);
                    });
                },
            }),
    );
    const addressed = new Set(mentions.map(({ message }) => message.room));
    const isListed = (id: RoomId) => addressed.has(id) || threads.some(({ room }) => room.id === id);
    useReload((push) => bringsMentions(push) || recounted(push).some(isListed), reload);

    const state = useValue(stream.state);
    const [listed, levels, marks, marking] = [
        useListedRooms(),
        useLevels(),
        useValue(roomMarks),
        useValue(beingMarked),
    ];
    const [isLoading, setLoading] = useState(true);
    useLayoutEffect(() => {
        if (!personal && !refusal) return;
        // `listed` changes when a room turns read or unread, but its markers may be old.
        const rooms = unreadRooms(client.state.rooms.get().values(), levels, marks).filter(
            ({ id }) => !marking.has(id),
        );
        // The client only estimates the marker of a thread that it has learnt of from a push.
        const markers = new Map(threads.map(({ room, read }) => [room.id, read]));
        stream.update(
            byUrgency(rooms, marks, addressed).map((room) => ({
                room: room.id,
                after: Math.min(lastRead(room, marks), markers.get(room.id) ?? Infinity),
            })),
        );
        setLoading(false);
    }, [personal, refusal, listed, levels, marks, marking, state.steps, state.replying]);
    return { stream, state, mentionsFor: (item: Item) => kept.get(item) ?? mentions, isLoading };
}

const without = ({ mentions, threads }: Personal, id: RoomId, seen = Infinity): Personal => ({
    mentions: mentions.filter(({ message }) => message.room !== id || message.seq > seen),
    threads: threads.filter(({ room }) => room.id !== id),
});
