/** Reads what `sync` leaves out: threads, the names of people in conversations, and lists while there is no connection. */

import { readUsers } from "./api/accounts.ts";
import type { Api } from "./api.ts";
import { forEachConcurrently } from "./concurrency.ts";
import type { Connection } from "./connection.ts";
import type { People } from "./people.ts";
import { asRefusal } from "./refusal.ts";
import { entryOfRoom, isConversation, type RoomEntry, withBadge } from "./rooms.ts";
import type { State } from "./state.ts";
import type { Community, CommunityId, ListChange, Member, Room, RoomId, Synced, ThreadState, UserId } from "./types.ts";

/** Concurrent requests for background work. */
const CONCURRENCY = 3;
/** The server's limit for one look-up of people. */
const PEOPLE_MAX = 100;

export class DirectoryReader {
    private readonly finding = new Map<RoomId, Promise<void>>();
    /** The latest badge of each room that is being looked up. */
    private readonly badges = new Map<RoomId, readonly number[]>();
    /** The last `sync` request, and the queued one. */
    private syncing: Promise<void> = Promise.resolve();
    private nextSync: Promise<void> | null = null;
    private naming: Promise<void> = Promise.resolve();

    constructor(
        private readonly state: State,
        private readonly api: Api,
        private readonly connection: () => Connection | null,
        private readonly people: People,
        private readonly apply: (synced: Synced, isAnswer?: boolean) => void,
    ) {}

    // ── Threads ──────────────────────────────────────────────────────────────────────────────────

    /** Adds the threads that `identify` or `resume` has listed. */
    learn(threads: readonly ThreadState[]): void {
        const known = this.state.rooms.get();
        const entries = threads.map((thread) => {
            const before = known.get(thread.room);
            return before ? { ...before, name: thread.name || before.name } : entryOfThread(thread);
        });
        this.state.setRooms([...known.values(), ...entries]);
    }

    /** Looks up a room or thread that is not known, and adds it if the person may see it. */
    async find(id: RoomId, badge?: readonly number[]): Promise<void> {
        if (this.state.rooms.get().has(id)) {
            if (badge) this.state.changeRoom(id, (room) => withBadge(room, badge));
            return;
        }
        // A thread whose last mention is gone is not worth a request.
        if (badge?.[2] === 0 && !this.finding.has(id)) return;
        // A badge without a mention count is an estimate, so the server's badge takes precedence.
        if (badge && badge.length >= (this.badges.get(id)?.length ?? 0)) this.badges.set(id, badge);
        if (!this.finding.has(id)) {
            const over = () => {
                this.finding.delete(id);
                this.badges.delete(id);
            };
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
        const badge = this.badges.get(id) ?? [room.head, room.head];
        this.state.setRooms([
            ...known.values(),
            withBadge(entryOfRoom(room, known.get(id)), [room.head, ...badge.slice(1)]),
        ]);
    }

    /** Runs after lists change. A thread inherits its room's permissions; an open one also gets them by `subscribe`. */
    async complete(renewed: readonly RoomId[]): Promise<void> {
        const threads = [...this.state.rooms.get().values()].filter(
            ({ id, parent, permissions }) =>
                renewed.includes(parent?.room ?? "") && (permissions || this.state.access.get(id)),
        );
        await Promise.all([
            this.name(),
            forEachConcurrently(threads, CONCURRENCY, ({ id }) => this.readPermissions(id)),
        ]);
    }

    private async readPermissions(id: RoomId): Promise<void> {
        const { permissions } = await this.api.call<Room>("GET", `/v1/rooms/${id}`);
        if (permissions === undefined) return;
        const access = this.state.access.get(id);
        if (access) this.state.access.set(id, { ...access, permissions: BigInt(permissions) });
        this.state.changeRoom(id, (entry) => ({ ...entry, permissions }));
    }

    // ── Conversations ────────────────────────────────────────────────────────────────────────────

    /** Names unnamed conversations, and the room `again`, after their members. */
    name(again?: RoomId): Promise<void> {
        this.naming = this.naming
            .then(() => this.readNames(again))
            .catch(() => {
                // The next change of a list, or the next connection, tries again.
            });
        return this.naming;
    }

    private async readNames(again: RoomId | undefined): Promise<void> {
        const { state } = this;
        const isDue = (room: RoomEntry) => isConversation(room) && !room.isNamed && (!room.name || room.id === again);
        const namesakes = ({ people }: RoomEntry) => (people.length ? people : [state.me.get()?.id ?? ""]);
        const users = [...new Set([...state.rooms.get().values()].filter(isDue).flatMap(({ people }) => people))];
        const unknown = users.filter((user) => again || !this.people.isFresh(user));
        for (let at = 0; at < unknown.length; at += PEOPLE_MAX) {
            this.people.learn(await readUsers(this.api, unknown.slice(at, at + PEOPLE_MAX)));
        }
        const nameOf = (id: UserId) => state.users.get(id)?.display || state.users.get(id)?.name || [];
        // People who joined during the request are handled by the next queued run.
        const named = (room: RoomEntry) =>
            isDue(room) && room.people.every((user) => users.includes(user))
                ? { ...room, name: namesakes(room).flatMap(nameOf).join(", ") }
                : room;
        state.setRooms([...state.rooms.get().values()].map(named));
    }

    // ── Lists ────────────────────────────────────────────────────────────────────────────────────

    /** Brings the lists up to date. Without a connection it reads the one that is named, or else all. */
    async read(id?: CommunityId | null): Promise<void> {
        if (!this.connection()?.isReady) await this.readByRest(id).catch(() => {});
        if (this.connection()?.isReady) await this.sync();
        await this.name();
    }

    /** One request at a time. Calls made during a request share the next one, so their result is never stale. */
    private sync(): Promise<void> {
        this.nextSync ??= this.syncing
            .then(async () => {
                this.nextSync = null;
                const synced = await this.connection()?.sync();
                if (synced) this.apply(synced, true);
            })
            .catch(() => {
                // The change still arrives as a push, or with the next connection.
            });
        this.syncing = this.nextSync;
        return this.nextSync;
    }

    private async readByRest(id: CommunityId | null | undefined): Promise<void> {
        if (id === undefined) {
            const mine = (await this.api.list<Community>("/v1/communities")).map((community) => community.id);
            const places = new Set([null, ...mine, ...this.state.communities.get().keys()]);
            return forEachConcurrently(places, CONCURRENCY, (place) => this.readByRest(place));
        }
        const me = this.state.me.get()?.id;
        const synced = await this.readList(id).catch((error): Synced => {
            if (id === null || !["not_found", "forbidden"].includes(asRefusal(error).code)) throw error;
            return { left: [id] };
        });
        // Discard the result if a connection has opened meanwhile, since its data may be newer.
        if (!this.connection()?.isReady && me === this.state.me.get()?.id) this.apply(synced);
    }

    /** Reads a list in the format of `sync`. It has no cursor, so the next connection reloads it. */
    private async readList(id: CommunityId | null): Promise<Synced> {
        const path = `/v1/communities/${id}`;
        const [details, found] = await Promise.all([
            id === null ? undefined : this.api.call<Community>("GET", path),
            this.api.list<Room>(id === null ? "/v1/dms" : `${path}/rooms`),
        ]);
        const known = this.state.rooms.get();
        const people = new Map<RoomId, UserId[]>();
        await forEachConcurrently(found.filter(isConversation), CONCURRENCY, async ({ id }) => {
            const members = await this.api.list<Member>(`/v1/rooms/${id}/members`);
            const users = members.map(({ user }) => user);
            this.people.learn(users);
            people.set(
                id,
                users.map((user) => user.id),
            );
        });
        const rooms = found.map((room) => ({ permissions: "0", ...room, people: people.get(room.id) ?? [] }));
        const list: ListChange = {
            ...this.state.lists.get().get(id ?? ""),
            ...(details && { details: { permissions: "0", ...details }, member_count: details.member_count }),
            community: id,
            cursor: "",
            whole: true,
            rooms,
        };
        // REST has no read markers, so a new room starts out as read.
        const badges = found.filter((room) => !known.has(room.id)).map(({ id, head }) => [id, [head, head, 0]]);
        return { lists: [list], badges: Object.fromEntries(badges) };
    }
}

function entryOfThread({ room: id, community, kind, name, parent, head, read, mentions }: ThreadState): RoomEntry {
    const place = { id, community: community ?? null, parent: parent ?? null, category: null, position: 0 };
    const settings = { topic: "", private: false, slow_mode_s: 0, archived: false, published: false };
    return { ...entryOfRoom({ ...place, ...settings, kind, name }), head, read, mentions };
}
