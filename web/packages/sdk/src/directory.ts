/** Communities and their rooms, kept current by `sync`. `DirectoryReader` fetches what `sync` omits. */

import type { Api } from "./api.ts";
import type { Connection } from "./connection.ts";
import { DirectoryReader } from "./directory-reader.ts";
import type { People } from "./people.ts";
import { isUnread, type RoomEntry } from "./rooms.ts";
import type { State } from "./state.ts";
import { applySync, type ListCursors } from "./sync.ts";
import type { Timelines } from "./timelines.ts";
import type { CommunityId, Identified, Resumed, RoomId, Synced, ThreadState } from "./types.ts";

export class Directory {
    private readonly reader: DirectoryReader;
    /** The cursors of the last `sync` request. */
    private sentCursors: ListCursors = {};

    constructor(
        private readonly state: State,
        api: Api,
        connection: () => Connection | null,
        private readonly timelines: Timelines,
        people: People,
    ) {
        this.reader = new DirectoryReader(state, api, connection, people, (synced, isAnswer) =>
            this.apply(synced, isAnswer),
        );
    }

    /** The cursors for a `sync` request that is about to be sent. */
    cursors(): ListCursors {
        this.sentCursors = {};
        for (const [key, { cursor }] of this.state.lists.get()) if (cursor) this.sentCursors[key] = cursor;
        return { ...this.sentCursors };
    }

    /** Applies the responses to `identify` and `sync`. */
    identified({ threads = [] }: Identified, synced: Synced = {}): void {
        const isKept = ({ id, parent }: RoomEntry) => !parent || this.timelines.isOpen(id) || synced.badges?.[id];
        this.state.setRooms([...this.state.rooms.get().values()].filter(isKept));
        this.resumed({ threads }, synced);
    }

    /** Applies the responses to `resume` and `sync`. */
    resumed({ rooms = {}, markers = {}, threads = [] }: Partial<Resumed>, synced: Synced = {}): void {
        const badges = { ...synced.badges };
        // The events that are replayed next may have been read on another device.
        for (const [id, { read, mentions }] of Object.entries(markers)) {
            if (this.timelines.isLive(id)) badges[id] ??= [rooms[id]?.head ?? 0, read, mentions];
        }
        for (const { room, head, read, mentions } of synced.threads ?? []) badges[room] ??= [head, read, mentions];
        // Without a badge a room or a followed thread has nothing unread, and any other thread no mentions.
        const followed = this.state.preferences.get()?.followed_threads;
        const cleared = (room: RoomEntry) =>
            badges[room.id] || !isUnread(room)
                ? room
                : { ...room, read: room.parent && !followed?.includes(room.id) ? room.read : room.head, mentions: 0 };
        this.state.setRooms([...this.state.rooms.get().values()].map(cleared));
        this.apply({ ...synced, badges }, true, [...threads, ...(synced.threads ?? [])]);
    }

    /** Applies an answer to `sync`, or a push. `threads` are added once their rooms are listed. */
    apply(synced: Synced, isAnswer = false, threads: readonly ThreadState[] = []): void {
        const known = this.state.rooms.get();
        const { renewed, isBehind } = applySync(this.state, synced, isAnswer ? this.sentCursors : undefined);
        const rooms = this.state.rooms.get();
        if (isBehind) void this.readAll();
        // An open thread may be missing from `rooms`, in which case its parent is unknown.
        const isRenewed = (id: RoomId) => !rooms.has(id) || renewed.includes(rooms.get(id)?.parent?.room ?? id);
        if (renewed.length) this.timelines.renew(isRenewed);
        if (threads.length) this.reader.learn(threads);
        for (const [id, badge] of Object.entries(synced.badges ?? {})) if (!rooms.has(id)) void this.find(id, badge);
        const lacks = ({ name, parent }: RoomEntry) =>
            parent ? known.has(parent.room) && renewed.includes(parent.room) : !name;
        if (synced.lists && [...rooms.values()].some(lacks)) void this.reader.complete(renewed);
    }

    forget(id: CommunityId): void {
        this.apply({ left: [id] });
    }

    /**
     * Returns a room or thread, fetching it if unknown; undefined if that fails. A fetched room starts with `badge`,
     * which is `[head, read, mentions?]`, or else as read.
     */
    async find(id: RoomId, badge?: readonly number[]): Promise<RoomEntry | undefined> {
        await this.reader.find(id, badge);
        return this.state.rooms.get().get(id);
    }

    /** Like `readAll`, without waiting. */
    readRest(): void {
        void this.readAll();
    }

    /** Resolves once all lists are current. Changes are pushed, so this is only for callers that must wait for one. */
    readAll(): Promise<void> {
        return this.reader.read();
    }

    /** Like `readAll`. Without a connection it reads only this community, or the conversations. */
    read(id: CommunityId | null): Promise<void> {
        return this.reader.read(id);
    }

    /** Reloads the names of a conversation's members, and renames it after them. */
    readPeople(room: RoomId): Promise<void> {
        return this.reader.name(room);
    }
}
