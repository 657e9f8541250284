/** Everything a client knows, as values that views can watch one by one. */

import { Cell, Cells, Notifications } from "./cell.ts";
import type { RefusedChange } from "./change.ts";
import type { Phase } from "./connection-options.ts";
import type { Category, Role } from "./gen/server.ts";
import type { Refusal } from "./refusal.ts";
import type { RoomEntry } from "./rooms.ts";
import { emptyTimeline, type Timeline } from "./timeline.ts";
import type {
    Community,
    CommunityId,
    Limits,
    Me,
    NotificationLevel,
    Preferences,
    Presence,
    RoomId,
    User,
    UserId,
} from "./types.ts";

export interface ConnectionState {
    readonly phase: Phase;
    /** When this phase began, in milliseconds of the client's clock. */
    readonly since: number;
    /** The time of the next connection attempt, if one is scheduled. */
    readonly retryAt: number | null;
    readonly node: string | null;
    readonly version: string | null;
    /** The server's version has changed since the first connection, so a page should reload. */
    readonly isOutdated: boolean;
    readonly limits: Limits;
}

/** The person's rights in a room and its member counts. Known once the room has been opened. */
export interface RoomAccess {
    readonly permissions: bigint;
    readonly members: number;
    readonly online: number;
}

/** A community's data from `sync`, other than its details and rooms. */
export interface HeldList {
    readonly cursor: string;
    /** The highest first. */
    readonly roles: Role[];
    /** Empty for a person who manages neither rooms nor roles. */
    readonly categories: Category[];
}

const LIMITS: Limits = { frame_bytes: 131_072, text_chars: 8_000, in_flight: 32, subscriptions: 16_384 };

export class State {
    readonly notifications: Notifications;
    readonly connection: Cell<ConnectionState>;
    readonly me: Cell<User | Me | null>;
    readonly communities: Cell<ReadonlyMap<CommunityId, Community>>;
    readonly rooms: Cell<ReadonlyMap<RoomId, RoomEntry>>;
    /** Keyed by community, or by `conversations`. Must be stored together with `communities` and `rooms`. */
    readonly lists: Cell<ReadonlyMap<string, HeldList>>;
    /** The rooms whose level is not the default. Empty unless `NotificationLevels` follows them. */
    readonly notificationLevels: Cell<Readonly<Record<RoomId, NotificationLevel>>>;
    /** The preferences at connection time. Null after a push changes them; use the REST routes then. */
    readonly preferences: Cell<Preferences | null>;
    readonly timelines: Cells<RoomId, Timeline>;
    readonly access: Cells<RoomId, RoomAccess | null>;
    /** Why a room could not be opened or loaded. */
    readonly failures: Cells<RoomId, Refusal | null>;
    /** People by id; `null` until they were looked up. */
    readonly users: Cells<UserId, User | null>;
    readonly presence: Cells<UserId, Presence | null>;
    readonly typing: Cells<RoomId, readonly UserId[]>;
    /** When slow mode next lets this person send, by the local clock. It may be in the past. */
    readonly slowUntil: Cells<RoomId, number>;
    /** Drafts, as Markdown. */
    readonly drafts: Cells<RoomId, string>;
    /** Changes that were refused after their caller had gone. The view that shows them empties the list. */
    readonly refusedChanges: Cell<readonly RefusedChange[]>;
    /** The server's last restore when this state was read: "" for none, undefined while unknown. */
    restoredAt: string | undefined;

    constructor(schedule?: (flush: () => void) => void) {
        const notifications = new Notifications(schedule);
        const cell = <T>(value: T) => new Cell<T>(value, notifications);
        const cells = <K, T>(initial: (key: K) => T) => new Cells<K, T>(initial, notifications);
        this.notifications = notifications;
        const offline = {
            phase: "connecting",
            since: 0,
            retryAt: null,
            node: null,
            version: null,
            isOutdated: false,
            limits: LIMITS,
        } as const;
        this.connection = cell<ConnectionState>(offline);
        this.me = cell<User | Me | null>(null);
        this.communities = cell<ReadonlyMap<CommunityId, Community>>(new Map());
        this.rooms = cell<ReadonlyMap<RoomId, RoomEntry>>(new Map());
        this.lists = cell<ReadonlyMap<string, HeldList>>(new Map());
        this.notificationLevels = cell({});
        this.preferences = cell<Preferences | null>(null);
        this.timelines = cells<RoomId, Timeline>(() => emptyTimeline(this.me.get()?.id ?? null));
        this.access = cells<RoomId, RoomAccess | null>(() => null);
        this.failures = cells<RoomId, Refusal | null>(() => null);
        this.users = cells<UserId, User | null>(() => null);
        this.presence = cells<UserId, Presence | null>(() => null);
        this.typing = cells<RoomId, readonly UserId[]>(() => []);
        this.slowUntil = cells<RoomId, number>(() => 0);
        this.drafts = cells<RoomId, string>(() => "");
        this.refusedChanges = cell<readonly RefusedChange[]>([]);
    }

    /** Whether stored data is from the same restore as this state. If that is still unknown, the first call sets it. */
    accepts(restoredAt = ""): boolean {
        this.restoredAt ??= restoredAt;
        return this.restoredAt === restoredAt;
    }

    changeConnection(change: Partial<ConnectionState>): void {
        this.connection.set({ ...this.connection.get(), ...change });
    }

    /** Changes one room, if it is known. */
    changeRoom(id: RoomId, change: (room: RoomEntry) => RoomEntry): void {
        const rooms = this.rooms.get();
        const room = rooms.get(id);
        const next = room && change(room);
        if (next && next !== room) this.rooms.set(new Map(rooms).set(id, next));
    }

    /** Clears everything, so that the next person to sign in sees none of it. */
    clear(): void {
        this.me.set(null);
        this.restoredAt = undefined;
        this.communities.set(new Map());
        this.rooms.set(new Map());
        this.lists.set(new Map());
        this.notificationLevels.set({});
        this.preferences.set(null);
        const { timelines, access, failures, users, presence, typing, slowUntil, drafts } = this;
        for (const cells of [timelines, access, failures, users, presence, typing, slowUntil, drafts]) cells.clear();
    }

    /** Removes a room with its threads. */
    removeRoom(id: RoomId): void {
        this.setRooms([...this.rooms.get().values()].filter((room) => room.id !== id));
    }

    /** Replaces all rooms. A thread whose room is not among them is left out. */
    setRooms(entries: readonly RoomEntry[]): void {
        const rooms = new Map(entries.map((room) => [room.id, room]));
        for (const { id, parent } of entries) if (parent && !rooms.has(parent.room)) rooms.delete(id);
        this.rooms.set(rooms);
    }
}
