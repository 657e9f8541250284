/**
 * Keeps `state.notificationLevels` in step with the server, and changes levels there.
 *
 * Invariants
 *  - reads and writes run one at a time, so the last choice for a room wins;
 *  - a push that arrives during a request overrides that request's result.
 *
 * Failure: a refused change is rolled back; a failed read is repeated after the next connection.
 */

import { clearNotificationLevel, listNotificationLevels, setNotificationLevel } from "./api/rooms.ts";
import type { Client } from "./client.ts";
import { Refusal } from "./refusal.ts";
import type { RoomEntry } from "./rooms.ts";
import type { NotificationLevel, RoomId } from "./types.ts";

/** Further changes are refused as `busy`. */
const QUEUE_MAX = 1_000;
/** Timers overflow after 24 days, so a later end is checked once a day. */
const WAIT_MS_MAX = 86_400_000;

/** `null` is the default level. */
type Level = NotificationLevel | null;

export class NotificationLevels {
    /** Changes that are shown but not answered yet, each with the server's level to fall back to. */
    private readonly pending = new Map<RoomId, { confirmed: Level }>();
    /** Pushes since the running request began. */
    private readonly pushed = new Map<RoomId, Level>();
    private queue: Promise<unknown> = Promise.resolve();
    private queued = 0;
    /** The next expiry of a level. The server sends no push for it. */
    private nextEnd: { at: number; timer: ReturnType<typeof setTimeout> } | null = null;

    constructor(private readonly client: Client) {}

    /**
     * Applies pushes, and takes all levels after each connection, then calls `onRead`. Rooms whose level is `all` get
     * `unread` pushes. Returns a function to stop.
     */
    follow(onRead?: () => void): () => void {
        const { connection, rooms, notificationLevels } = this.client.state;
        let readSince: number | null = null;
        const readIfNew = () => {
            const { phase, since } = connection.get();
            if (phase === "ready" && since !== readSince) this.read().then(onRead, () => {});
            readSince = phase === "ready" ? since : null;
        };
        const followLoud = () => this.client.timelines.followUnread(this, this.loudRooms());
        const stops = [
            connection.subscribe(readIfNew),
            rooms.subscribe(followLoud),
            notificationLevels.subscribe(followLoud),
        ];
        const stopListening = this.client.on("push", (push) => {
            if (push.ev !== "notification_level") return;
            this.pushed.set(push.room, push.level);
            this.confirm(push.room, push.level);
            this.readAt(push.until);
        });
        readIfNew();
        followLoud();
        return () => {
            for (const stop of stops) stop();
            this.client.timelines.followUnread(this, new Set());
            stopListening();
            clearTimeout(this.nextEnd?.timer);
            this.nextEnd = null;
        };
    }

    /** Shows the level of a room or community at once and stores it. If that is refused, it rolls back and rejects. */
    async set(room: RoomId, level: Level, until?: string): Promise<void> {
        if (this.queued >= QUEUE_MAX) throw new Refusal({ code: "busy", message: "Too many changes are waiting." });
        const { api, state } = this.client;
        const me = this.me;
        const { confirmed } = this.pending.get(room) ?? { confirmed: state.notificationLevels.get()[room] ?? null };
        const change = { confirmed };
        const scope = state.communities.get().has(room) ? { community: room } : room;
        this.pending.set(room, change);
        this.show(room, level);
        try {
            await this.enqueue(
                () => (level ? setNotificationLevel(api, scope, level, until) : clearNotificationLevel(api, scope)),
                () => this.pushed.has(room) || this.confirm(room, level),
            );
        } finally {
            // Otherwise a later change of this room is shown.
            if (this.pending.get(room) === change) {
                this.pending.delete(room);
                if (this.me === me) this.show(room, change.confirmed);
            }
        }
    }

    /** The rooms at level `all`. A thread counts by its own level; its followers get `thread` pushes. */
    private loudRooms(): Set<RoomId> {
        const { state } = this.client;
        const levels = state.notificationLevels.get();
        const inherits = ({ id, community, parent }: RoomEntry) =>
            !parent && !levels[id] && levels[community ?? ""] === "all";
        const known = [...state.rooms.get().values()].filter((room) => levels[room.id] === "all" || inherits(room));
        return new Set(known.map(({ id }) => id));
    }

    private readAt(until: string | undefined): void {
        const at = Date.parse(until ?? "");
        if (!(at < (this.nextEnd?.at ?? Infinity))) return;
        clearTimeout(this.nextEnd?.timer);
        const read = () => {
            this.nextEnd = null;
            this.read(true).catch(() => {});
        };
        this.nextEnd = {
            at,
            timer: setTimeout(read, Math.min(Math.max(0, at - this.client.serverNow()) + 1_000, WAIT_MS_MAX)),
        };
    }

    private read(hasEnded = false): Promise<void> {
        const { api, state } = this.client;
        return this.enqueue(
            async () => (!hasEnded && state.preferences.get()?.notification_levels) || listNotificationLevels(api),
            (items) => {
                const levels = new Map([...items.map(({ room, level }) => [room, level] as const), ...this.pushed]);
                for (const { until } of items) this.readAt(until);
                const known = [...Object.keys(state.notificationLevels.get()), ...this.pending.keys()];
                for (const room of new Set([...known, ...levels.keys()])) this.confirm(room, levels.get(room) ?? null);
            },
        );
    }

    /** Makes a request after all earlier ones and applies its result, unless the person has signed out meanwhile. */
    private enqueue<T>(request: () => Promise<T>, apply: (result: T) => void): Promise<void> {
        const me = this.me;
        const ifSignedIn = <R>(run: () => R): R => {
            if (this.me !== me) throw Refusal.signedOut();
            return run();
        };
        const done = this.queue.then(async () => {
            this.pushed.clear();
            const result = await ifSignedIn(request);
            ifSignedIn(() => apply(result));
        });
        this.queued++;
        this.queue = done.catch(() => {}).then(() => this.queued--);
        return done;
    }

    private get me() {
        return this.client.state.me.get()?.id;
    }

    /** Records the server's level for a room. It is shown unless a change of that room is pending. */
    private confirm(room: RoomId, level: Level): void {
        const change = this.pending.get(room);
        if (change) change.confirmed = level;
        else this.show(room, level);
    }

    private show(room: RoomId, level: Level): void {
        const { notificationLevels } = this.client.state;
        if ((notificationLevels.get()[room] ?? null) === level) return;
        const { [room]: _, ...others } = notificationLevels.get();
        notificationLevels.set(level ? { ...others, [room]: level } : others);
    }
}
