/**
 * The data that survives a reload: the account, its rooms, the last messages of recently opened rooms, drafts and
 * unsent messages. Keys are prefixed by account, and signing out clears everything. Other tabs are notified of
 * drafts, and of messages that were sent or discarded.
 *
 * Invariant: seqs are stored with the time of the server's last restore, and are not used after a later restore.
 *
 * Failure: if the storage is missing, full or blocked, the client works but stores nothing.
 */

import { type AccountStorage, CachedRooms, type CachedRoomsOptions } from "./cached-rooms.ts";
import type { ChangeNews } from "./change.ts";
import type { Connection } from "./connection.ts";
import type { Outbox } from "./outbox.ts";
import type { ReadMarkers } from "./read-markers.ts";
import { type ErrorBody, Refusal } from "./refusal.ts";
import type { RoomEntry } from "./rooms.ts";
import type { HeldList, State } from "./state.ts";
import { browserStorage, type Storage } from "./storage.ts";
import type { Outgoing } from "./timeline.ts";
import type { Timer, Timers } from "./timers.ts";
import type { Community, Me, RoomId, Seq, User, UserId } from "./types.ts";

/** Changes within this time are written in one batch. */
const SAVE_AFTER_MS = 1_000;
/** Cached rooms are compared with the server shortly after connecting, and then periodically. */
const SWEEP_AFTER_MS = 2_000;
const SWEEP_INTERVAL_MS = 600_000;
const PEOPLE_KEPT = 1_000;

/** The parts of the state that are written separately. */
type Part = "directory" | "people" | `room/${RoomId}`;

interface Stamped {
    /** Missing in data from earlier releases. */
    restoredAt?: string | undefined;
}

interface KeptDirectory extends Stamped {
    communities: Community[];
    rooms: RoomEntry[];
    /** Missing in data from earlier releases. */
    lists?: [string, HeldList][];
}

interface KeptMarker extends Stamped {
    seq: Seq;
}

interface KeptOutgoing extends Stamped {
    room: RoomId;
    /** Without `refusal`, which cannot be serialised. */
    row: Outgoing;
    why: ErrorBody | null;
}

/** A message between tabs: a room's draft, the key of a sent or discarded message, or a change's status. */
type News = { owner: UserId } & (({ room: RoomId } & ({ draft: string } | { gone: string })) | { change: ChangeNews });

export interface OfflineCacheOptions extends CachedRoomsOptions {
    storage: Storage | "browser";
    timers: Timers;
    connection: () => Connection | null;
    outbox: Outbox;
    markers: ReadMarkers;
}

export class OfflineCache implements AccountStorage {
    /** Resolves once everything except timelines has been read. */
    loaded: Promise<void>;
    onChangeNews: ((news: ChangeNews) => void) | undefined;
    private readonly state: State;
    private readonly timers: Timers;
    private readonly rooms: CachedRooms;
    private readonly storage: Storage;
    private readonly broadcast: ((news: News) => void) | undefined;
    private owner: UserId | null = null;
    /** The server signed the person out; their unsent data is kept in case they sign in again. */
    private isLeft = false;
    /** Drafts are not written until the stored ones have been read, since that would overwrite them. */
    private isLoading = true;
    private readonly changed = new Set<Part>();
    private readonly drafts = new Set<RoomId>();
    /** The drafts as last shared between tabs. */
    private readonly shared = new Map<RoomId, string>();
    /** Stored read markers that the server has not confirmed. */
    private readonly markers = new Map<RoomId, Seq>();
    private timer: Timer | null = null;
    private sweepTimer: Timer | null = null;

    constructor(private readonly options: OfflineCacheOptions) {
        const { state, storage, timers } = options;
        this.state = state;
        this.timers = timers;
        this.rooms = new CachedRooms(this, options);
        this.storage = storage === "browser" ? browserStorage() : storage;
        this.broadcast = this.storage.join?.((news) => this.receive(news as News));
        this.loaded = this.load()
            .catch(() => {})
            .then(() => {
                this.isLoading = false;
                if (this.drafts.size) this.saveSoon();
            });
        for (const cell of [state.rooms, state.communities, state.lists, state.me])
            cell.subscribe(() => this.touch("directory"));
    }

    private async load(): Promise<void> {
        const { storage } = this;
        const me = (await storage.get("account")) as Me | undefined;
        if (!me || (this.owner ?? me.id) !== me.id) return;
        if (this.owner === null) {
            this.owner = me.id;
            this.saveOutgoing();
        }
        const [directory, people, recent, outgoing, drafts, markers] = await Promise.all([
            this.read("directory") as Promise<KeptDirectory | undefined>,
            this.read("people") as Promise<User[] | undefined>,
            this.read("recent") as Promise<RoomId[] | undefined>,
            this.list("outgoing/"),
            this.list("draft/"),
            this.list("read/") as Promise<[RoomId, KeptMarker][]>,
        ]);
        // Somebody else has signed in meanwhile.
        if (this.owner !== me.id) return;
        const { state } = this;
        this.rooms.recent = [...(recent ?? [])];
        const isCurrent = directory && state.accepts(directory.restoredAt);
        if (!state.me.get()) {
            state.me.set(me);
            const { communities, rooms, lists } = isCurrent ? directory : { communities: [], rooms: [], lists: [] };
            state.communities.set(new Map(communities.map((community) => [community.id, community])));
            state.setRooms(rooms);
            state.lists.set(new Map(lists));
        }
        for (const user of (isCurrent && people) || []) if (!state.users.get(user.id)) state.users.set(user.id, user);
        for (const [room, { seq, restoredAt }] of markers) {
            this.markers.set(room, seq);
            if (state.accepts(restoredAt)) this.options.markers.add(room, seq);
        }
        for (const [room, text] of drafts) this.restoreDraft(room, String(text));
        const unsent = (outgoing.map(([, kept]) => kept) as KeptOutgoing[]).sort((a, b) =>
            a.row.at < b.row.at ? -1 : 1,
        );
        for (const room of new Set(unsent.map((kept) => kept.room))) {
            const rows = unsent.filter((kept) => kept.room === room).map((kept) => rowOf(kept, state));
            this.options.outbox.restore(room, rows);
        }
    }

    /** Text that was typed in the meantime goes after the stored draft, so that neither is lost. */
    private restoreDraft(room: RoomId, stored: string): void {
        const typed = this.state.drafts.get(room) ?? "";
        this.shared.set(room, stored);
        if (!typed) this.state.drafts.set(room, stored);
        else if (this.drafts.has(room) && !typed.startsWith(stored)) this.state.drafts.set(room, `${stored}\n${typed}`);
    }

    /** Called once the server has identified the account. Clears any other account's data. */
    own(me: Me | User): Promise<void> {
        const owned = this.setOwner(me);
        // The unsent data of a person who signs in again is read once more.
        if (this.isLeft) this.loaded = owned;
        return owned;
    }

    private async setOwner(me: Me | User): Promise<void> {
        const isNew = this.owner !== me.id;
        this.owner = me.id;
        const before = (await this.storage.get("account").catch(() => undefined)) as Me | undefined;
        if (before && before.id !== me.id) await this.storage.clear().catch(() => {});
        else if (this.isLeft) await this.load().catch(() => {});
        this.isLeft = false;
        if (this.owner !== me.id) return;
        this.touch("directory");
        if (isNew) this.saveOutgoing();
    }

    /** Shows a room's cached messages, unless newer ones have loaded. */
    async restore(room: RoomId): Promise<void> {
        await this.loaded;
        if (this.owner !== null) await this.rooms.restore(room);
    }

    /** Compares the stored rooms with the server for as long as this connection lasts. */
    sweepSoon(defer?: () => Promise<unknown>, ms = SWEEP_AFTER_MS): void {
        this.timers.clear(this.sweepTimer);
        const shouldContinue = () => this.sweepTimer === timer && this.options.connection()?.isReady === true;
        const sweep = async () => {
            await Promise.all([this.loaded, defer?.()]);
            if (shouldContinue()) await this.rooms.sweep(shouldContinue);
            if (shouldContinue()) this.sweepSoon(undefined, SWEEP_INTERVAL_MS);
        };
        const timer = this.timers.set(() => void sweep(), ms);
        this.sweepTimer = timer;
    }

    /** After the server was restored from a backup: drops the cached data and schedules a write of the new state. */
    restored(): void {
        void this.dropCopies();
        this.touch("directory");
    }

    /** Schedules a write. */
    touch(what: Part): void {
        if (this.owner === null) return;
        this.changed.add(what);
        this.saveSoon();
    }

    private saveSoon(): void {
        this.timer ??= this.timers.set(() => this.save(), SAVE_AFTER_MS);
    }

    draft(room: RoomId): void {
        this.drafts.add(room);
        if (this.owner !== null) this.saveSoon();
    }

    outgoing(room: RoomId, key: string, row: Outgoing | undefined): void {
        if (this.owner === null) return;
        const isOver = !row || row.state === "sent";
        const { restoredAt } = this.state;
        const why = row?.refusal?.body() ?? null;
        const kept = isOver ? undefined : { room, row: { ...row, refusal: null }, why, restoredAt };
        void this.write(`outgoing/${key}`, kept satisfies KeptOutgoing | undefined);
        if (isOver) this.broadcast?.({ owner: this.owner, room, gone: key });
        this.saveSoon();
    }

    /** Notifies other tabs of a change. */
    share(change: ChangeNews): void {
        if (this.owner !== null) this.broadcast?.({ owner: this.owner, change });
    }

    /** Writes pending changes now, since the page may be closing. */
    save(): void {
        this.timers.clear(this.timer);
        this.timer = null;
        if (this.owner === null) return;
        // Written every time: it is needed to find the other keys, and the browser may have cleared the storage.
        const me = this.state.me.get();
        if (me) void this.set("account", me);
        if (!this.isLoading && !this.isLeft) this.saveDrafts(this.owner);
        this.saveMarkers();
        for (const what of this.changed) {
            if (what === "directory") this.saveDirectory();
            else if (what === "people") this.savePeople();
            else this.rooms.save(what.slice("room/".length));
        }
        this.changed.clear();
    }

    /** Stores the messages that were written before the account was known. */
    private saveOutgoing(): void {
        for (const room of this.state.timelines.keys()) {
            for (const row of this.options.timelines.get(room).outgoing) this.outgoing(room, row.key, row);
        }
    }

    private saveDrafts(owner: UserId): void {
        for (const room of this.drafts) {
            const draft = this.state.drafts.get(room) ?? "";
            void this.write(`draft/${room}`, draft || undefined);
            this.shared.set(room, draft);
            this.broadcast?.({ owner, room, draft });
        }
        this.drafts.clear();
    }

    private saveDirectory(): void {
        const communities = [...this.state.communities.get().values()];
        const rooms = [...this.state.rooms.get().values()];
        const lists = [...this.state.lists.get()];
        void this.write("directory", {
            communities,
            rooms,
            lists,
            restoredAt: this.state.restoredAt,
        } satisfies KeptDirectory);
    }

    private savePeople(): void {
        const ids = [...this.state.users.keys()].slice(-PEOPLE_KEPT);
        const people = ids.map((id) => this.state.users.get(id)).filter((user) => !!user);
        void this.write("people", people);
    }

    private saveMarkers(): void {
        const { unconfirmed } = this.options.markers;
        for (const room of new Set([...this.markers.keys(), ...unconfirmed.keys()])) {
            const seq = unconfirmed.get(room);
            if (seq === this.markers.get(room)) continue;
            void this.write(`read/${room}`, seq && ({ seq, restoredAt: this.state.restoredAt } satisfies KeptMarker));
            if (seq) this.markers.set(room, seq);
            else this.markers.delete(room);
        }
    }

    /** Another tab has changed a draft, or sent or discarded a message. */
    private receive(news: News): void {
        if (news.owner !== this.owner) return;
        if ("change" in news) {
            this.onChangeNews?.(news.change);
            return;
        }
        const { room } = news;
        if ("gone" in news) {
            this.options.timelines.apply(room, { type: "discarded", key: news.gone });
            return;
        }
        // A local draft that has not been shared yet is kept.
        const isKnown = (this.state.drafts.get(room) ?? "") === (this.shared.get(room) ?? "");
        this.shared.set(room, news.draft);
        if (isKnown) this.state.drafts.set(room, news.draft);
    }

    /** Clears the cache, in memory and in the storage. `keepUnsent` keeps the data that the server does not have. */
    async forget(keepUnsent = false): Promise<void> {
        this.stop();
        const dropped = keepUnsent ? this.dropCopies() : this.storage.clear().catch(() => {});
        this.owner = null;
        this.rooms.recent = [];
        this.isLeft = keepUnsent;
        await dropped;
    }

    /** Removes the copies of the server's data. */
    private async dropCopies(): Promise<void> {
        const prefix = this.key("");
        const remove = (name: string) => this.set(prefix + name, undefined);
        const named = ["directory", "people", "recent"].map(remove);
        const rooms = (await this.list("room/")).map(([room]) => remove(`room/${room}`));
        await Promise.all([...named, ...rooms]);
    }

    /** Stops comparing with the server. Pending changes are still written. */
    pause(): void {
        this.timers.clear(this.sweepTimer);
        this.sweepTimer = null;
    }

    stop(): void {
        this.pause();
        this.timers.clear(this.timer);
        this.timer = null;
        for (const part of [this.changed, this.drafts, this.shared, this.markers]) part.clear();
    }

    read(name: string): Promise<unknown> {
        return this.storage.get(this.key(name));
    }

    /** The entries whose names start with `prefix`, with the prefix removed. */
    async list(prefix: string): Promise<[string, unknown][]> {
        const begin = this.key(prefix);
        const entries = await this.storage.entries(begin).catch(() => []);
        return entries.map(([key, value]) => [key.slice(begin.length), value]);
    }

    /** Stores a value, or removes it if it is `undefined`. Returns whether that succeeded. */
    async write(name: string, value: unknown): Promise<boolean> {
        if (this.owner === null) return false;
        const key = this.key(name);
        if (await this.set(key, value)) return true;
        if (value === undefined || !/^(draft|outgoing|change)\//.test(name)) {
            // Remove the older copy, which may contain text that was edited or deleted since.
            await this.set(key, undefined);
            return false;
        }
        // The storage is full: drop copies of the server's data to make room for unsent data.
        await this.dropCopies();
        return this.set(key, value);
    }

    private key(name: string): string {
        return `${this.owner}/${name}`;
    }

    /** Returns false if the storage is full or blocked. */
    private set(key: string, value: unknown): Promise<boolean> {
        return this.storage.set(key, value).then(
            () => true,
            () => false,
        );
    }
}

/** Restores an unsent message after a reload. It counts as a retry, since it may have reached the server. */
function rowOf({ row, why, restoredAt }: KeptOutgoing, known: State): Outgoing {
    const state = row.state === "refused" ? "refused" : "waiting";
    const replyTo = known.accepts(restoredAt) ? row.replyTo : null;
    return { ...row, state, replyTo, refusal: why && new Refusal(why), retryAt: null, retry: true };
}
