/** Communities and their rooms. What a session tells is taken over here; `DirectoryReader`, loaded apart, reads the rest. */

import type { Api } from "./api.ts";
import type { Connection } from "./connection.ts";
import type { DirectoryReader } from "./directory-reader.ts";
import type { People } from "./people.ts";
import { entryOfState, type RoomEntry } from "./rooms.ts";
import type { State } from "./state.ts";
import type { CommunityId, Identified, Resumed, RoomId, ThreadState } from "./types.ts";

export class Directory {
    private readonly reader: () => Promise<DirectoryReader>;

    constructor(
        private readonly state: State,
        api: Api,
        connection: () => Connection | null,
        private readonly isOpen: (room: RoomId) => boolean,
        people: People,
    ) {
        let reader: DirectoryReader | undefined;
        this.reader = async () => {
            if (reader) return reader;
            const { DirectoryReader } = await import("./directory-reader.ts");
            reader ??= new DirectoryReader(state, api, connection, isOpen, people, (id) => this.forget(id));
            return reader;
        };
    }

    /** Takes over what a new session is told. */
    identified({ communities = [], rooms = [], threads = [] }: Identified): void {
        const known = [...this.state.rooms.get().values()];
        const open = known.filter(({ id, parent }) => parent && this.isOpen(id));
        this.state.communities.set(new Map(communities.map((community) => [community.id, community])));
        this.state.setRooms([...open, ...this.merged([...rooms, ...threads])]);
    }

    /** Takes over what a session that goes on is told: how far rooms have got, and the threads with unread mentions. */
    resumed({ rooms = {}, markers = {}, threads = [] }: Resumed): void {
        const known = this.state.rooms.get();
        const entries = [...known.values()].map((room) => {
            const head = rooms[room.id]?.head ?? room.head;
            const told = markers[room.id] ?? room;
            const read = Math.min(head, Math.max(room.read, told.read));
            return { ...room, head, read, mentions: read < head ? told.mentions : 0 };
        });
        this.state.setRooms([...entries, ...this.merged(threads)]);
        void this.use((reader) => reader.follow(threads.map(({ room }) => room).filter((id) => !known.has(id))));
    }

    private merged(rooms: readonly ThreadState[]): RoomEntry[] {
        return rooms.map((room) => {
            const entry = entryOfState(room);
            const before = this.state.rooms.get().get(room.room);
            const { head, read, mentions } = entry;
            return before ? { ...before, name: entry.name || before.name, head, read, mentions } : entry;
        });
    }

    forget(id: CommunityId): void {
        const communities = new Map(this.state.communities.get());
        communities.delete(id);
        this.state.communities.set(communities);
        this.state.rooms.set(new Map([...this.state.rooms.get()].filter(([, room]) => room.community !== id)));
    }

    /** A room or thread, looked up and added if it is not known; undefined if it cannot be had. */
    async find(id: RoomId): Promise<RoomEntry | undefined> {
        await this.use((reader) => reader.find(id));
        return this.state.rooms.get().get(id);
    }

    /** Reads what a new session was not told: topics, categories and positions. */
    readRest(): void {
        void this.use((reader) => reader.readRest());
    }

    /** Reads all communities and conversations again. */
    readAll(): Promise<void> {
        return this.use((reader) => reader.readAll());
    }

    /** Reads a community and its rooms, or direct messages. */
    read(id: CommunityId | null): Promise<void> {
        return this.use((reader) => reader.read(id));
    }

    /** Reads who is in a conversation, and calls it by their names. */
    readPeople(room: RoomId): Promise<void> {
        return this.use((reader) => reader.readPeople(room));
    }

    private use(use: (reader: DirectoryReader) => Promise<void> | void): Promise<void> {
        // Without the reader there is no line either; the next connection reads it all.
        return this.reader().then(use, () => {});
    }
}
