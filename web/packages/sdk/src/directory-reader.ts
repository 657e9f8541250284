/** Reads communities and their rooms over REST, at the start and whenever they change. */

import type { Api } from "./api.ts";
import type { Connection } from "./connection.ts";
import { inLanes } from "./lanes.ts";
import type { People } from "./people.ts";
import { asRefusal } from "./refusal.ts";
import { permissionsIn } from "./rights.ts";
import { entryOfRoom, isConversation, type RoomEntry } from "./rooms.ts";
import type { State } from "./state.ts";
import type { Community, CommunityId, Member, Page, Room, RoomId } from "./types.ts";

/** How many rooms are followed for unread messages. Rooms beyond the first 1,000 get no badges. */
const FOLLOWED_MAX = 1_000;
/** Concurrent requests for background work. */
const LANES = 3;

export class DirectoryReader {
    private readonly reading = new Map<CommunityId | null, { again: boolean; done: Promise<void> }>();
    private readonly finding = new Map<RoomId, Promise<void>>();

    constructor(
        private readonly state: State,
        private readonly api: Api,
        private readonly connection: () => Connection | null,
        private readonly isOpen: (room: RoomId) => boolean,
        private readonly people: People,
        private readonly forget: (id: CommunityId) => void,
    ) {}

    /** Looks up a room or thread that is not known, and adds it if the person may see it. */
    async find(id: RoomId): Promise<void> {
        if (!this.state.rooms.get().has(id) && !this.finding.has(id)) {
            const over = () => void this.finding.delete(id);
            this.finding.set(id, this.lookUp(id).then(over, over));
        }
        await this.finding.get(id);
    }

    private async lookUp(id: RoomId): Promise<void> {
        const room = await this.api.call<Room>("GET", `/v1/rooms/${id}`);
        const { community, parent } = room;
        const isListed = community === null || this.state.communities.get().has(community);
        if (isListed && !this.state.rooms.get().has(parent?.room ?? id)) await this.read(community);
        if (!parent) return;
        const known = this.state.rooms.get();
        this.state.setRooms([...known.values(), entryOfRoom(room, known.get(id))]);
        await this.follow([id], true);
    }

    /** Reads what `identify` leaves out: topics, categories, positions and the rights in each room. */
    readRest(): void {
        void this.follow([...this.state.rooms.get().keys()]);
        const rooms = [...this.state.rooms.get().values()];
        const first = rooms.find((room) => this.isOpen(room.id))?.community ?? null;
        // Browsers open only six connections to a node, so leave some for names and messages.
        const places = [null, ...this.state.communities.get().keys()];
        places.sort((one, other) => Number(other === first) - Number(one === first));
        void inLanes(places, LANES, (id) => this.read(id));
    }

    /** A resume only covers known rooms; others may have been added or removed while disconnected. */
    async readAll(): Promise<void> {
        const communities = await this.api.list<Community>("/v1/communities");
        const mine = new Set(communities.map((community) => community.id));
        for (const id of this.state.communities.get().keys()) if (!mine.has(id)) this.forget(id);
        await Promise.all([...mine, null].map((id) => this.read(id)));
    }

    /** Reads a community and its rooms, or direct messages. A call during a read causes one more read. */
    read(id: CommunityId | null): Promise<void> {
        const running = this.reading.get(id);
        if (running) {
            running.again = true;
            return running.done;
        }
        const read = { again: true, done: Promise.resolve() };
        this.reading.set(id, read);
        const run = async () => {
            while (read.again) {
                read.again = false;
                await (id === null ? this.readDirect() : this.readCommunity(id));
            }
        };
        read.done = run()
            .catch((error) => {
                // Otherwise the connection was lost; the next connection reads it.
                if (id !== null && ["not_found", "forbidden"].includes(asRefusal(error).code)) this.forget(id);
            })
            .finally(() => this.reading.delete(id));
        return read.done;
    }

    /** Reads a conversation's members and names it after them unless it has a name. */
    async readPeople(room: RoomId): Promise<void> {
        const members = await this.api.call<Page<Member>>("GET", `/v1/rooms/${room}/members?limit=100`);
        const me = this.state.me.get();
        const users = members.items.map(({ user }) => user);
        this.people.learn(users);
        const others = users.filter((user) => user.id !== me?.id);
        const named = others.length ? others : users;
        const name = named.map((user) => user.display || user.name).join(", ");
        this.state.changeRoom(room, (entry) => ({
            ...entry,
            name: entry.isNamed ? entry.name : name,
            people: others.map((user) => user.id),
        }));
    }

    private async readCommunity(id: CommunityId): Promise<void> {
        const path = `/v1/communities/${id}`;
        const [community, rooms] = await Promise.all([
            this.api.call<Community>("GET", path),
            this.api.list<Room>(`${path}/rooms`),
        ]);
        this.state.communities.set(new Map(this.state.communities.get()).set(id, community));
        const changed = rooms.filter((room) => this.haveRightsChanged(room)).map((room) => room.id);
        this.replace(rooms, (room) => room.community === id && room.kind !== "thread");
        // A thread's rights derive from its room's, and the list has no threads.
        const threads = [...this.state.rooms.get().values()].filter(({ parent }) =>
            changed.includes(parent?.room ?? ""),
        );
        await inLanes(threads, LANES, async (thread) => {
            this.learnRights(await this.api.call<Room>("GET", `/v1/rooms/${thread.id}`));
        });
    }

    private haveRightsChanged({ id, permissions }: Room): boolean {
        const known = permissionsIn(this.state, { room: id });
        return known !== undefined && permissions !== undefined && known !== BigInt(permissions);
    }

    /** Also updates `access`, which has the rights of a room from when it was opened. */
    private learnRights(room: Room): void {
        const { id, permissions } = room;
        if (permissions === undefined || !this.haveRightsChanged(room)) return;
        const access = this.state.access.get(id);
        if (access) this.state.access.set(id, { ...access, permissions: BigInt(permissions) });
        this.state.changeRoom(id, (entry) => ({ ...entry, permissions }));
    }

    private async readDirect(): Promise<void> {
        const rooms = await this.api.list<Room>("/v1/dms");
        this.replace(rooms, (room) => room.community === null && room.kind !== "thread");
        const entries = this.state.rooms.get();
        const unnamed = rooms.filter((room) => isConversation(room) && !entries.get(room.id)?.people.length);
        await inLanes(unnamed, LANES, (room) => this.readPeople(room.id));
    }

    /** Replaces the rooms that match `isOfList` with `rooms`. */
    private replace(rooms: readonly Room[], isOfList: (room: RoomEntry) => boolean): void {
        for (const room of rooms) this.learnRights(room);
        const known = this.state.rooms.get();
        const others = [...known.values()].filter((room) => !isOfList(room));
        this.state.setRooms([...others, ...rooms.map((room) => entryOfRoom(room, known.get(room.id)))]);
        void this.follow(
            rooms.map((room) => room.id).filter((id) => !known.has(id)),
            true,
        );
    }

    /** Subscribes to the unread counts of rooms that are not on screen. */
    async follow(rooms: readonly RoomId[], areNew = false): Promise<void> {
        await inLanes(rooms.slice(0, FOLLOWED_MAX), LANES, async (room) => {
            const isOpen = this.isOpen(room);
            if (isOpen && !areNew) return;
            const mode = isOpen ? "live" : "unread";
            const told = await this.connection()?.request("subscribe", { room, mode });
            if (!told) return;
            this.state.changeRoom(room, (entry) => {
                const { head, read, mentions = entry.mentions } = told;
                const now = { ...entry, head: Math.max(entry.head, head), mentions };
                // REST provides neither the read marker nor the mention count.
                if (areNew) return { ...now, read };
                // Picks up mentions since the session began.
                return head > entry.head && mentions > entry.mentions ? now : entry;
            });
        });
    }
}
