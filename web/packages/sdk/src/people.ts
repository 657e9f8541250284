/** Other people: their names, looked up on demand, their presence, and who is typing. */

import { readUsers } from "./api/accounts.ts";
import type { Api } from "./api.ts";
import type { Connection } from "./connection.ts";
import type { State } from "./state.ts";
import type { Timer, Timers } from "./timers.ts";
import type { Presence, RoomId, User, UserId } from "./types.ts";

/** People looked up by one request. */
const LOOKUP_BATCH_MAX = 100;
/** The fields of an account that views show. */
const fingerprintOf = (user: User) =>
    JSON.stringify([
        user.name,
        user.display,
        user.avatar,
        user.nicknames,
        user.imported,
        user.staff_in,
        user.namesake_in,
    ]);
/** The protocol's limit for one `watch`. */
const WATCHED_MAX = 200;
const WATCH_AFTER_MS = 200;
const TYPING_INTERVAL_MS = 3_000;
/** A typing notice is repeated every 3 s, so it expires after 6 s without one. */
const TYPING_MS = 6_000;

export class People {
    private readonly waiting: UserId[] = [];
    /** People whose lookup is queued or running. */
    private readonly requested = new Set<UserId>();
    /** People read since the client started; others may be known from the last visit. */
    private readonly fresh = new Set<UserId>();
    /** How many views show somebody's presence. */
    private readonly watched = new Map<UserId, number>();
    /** The room whose list of members is shown. */
    private listed: RoomId | null = null;
    private watchTimer: Timer | null = null;
    private isPaused = false;
    /** The server's `watch` is out of date, and is renewed after the pause. */
    private isWatchStale = false;
    private typedAt = 0;
    private readonly typingEnds = new Map<RoomId, Timer>();

    constructor(
        private readonly state: State,
        private readonly api: Api,
        private readonly connection: () => Connection | null,
        private readonly now: () => number,
        private readonly timers: Timers,
        private readonly learned: () => void,
    ) {}

    /** Looks up a person's name, unless it is known. */
    need(user: UserId): void {
        // A view may be drawn before it has the person's id.
        if (!user || this.fresh.has(user) || this.requested.has(user)) return;
        this.requested.add(user);
        this.waiting.push(user);
        // People drawn in the same frame are looked up in one request.
        if (this.waiting.length === 1) queueMicrotask(() => this.lookUp());
    }

    /** Looks a person up again. */
    refresh(user: UserId): void {
        this.fresh.delete(user);
        this.need(user);
    }

    /** Whether the person was read since the client started. */
    isFresh(user: UserId): boolean {
        return this.fresh.has(user);
    }

    learn(users: Iterable<User>): void {
        for (const user of users) {
            this.fresh.add(user.id);
            const known = this.state.users.get(user.id);
            // Each page repeats its authors, which must not cause a redraw.
            if (!known || fingerprintOf(known) !== fingerprintOf(user)) this.state.users.set(user.id, user);
        }
        this.learned();
    }

    /** Forgets all people, and reloads the ones on screen. */
    reset(): void {
        this.close();
        this.state.presence.clear();
        this.state.users.clear();
        for (const user of this.state.users.keys()) this.need(user);
    }

    private lookUp(): void {
        while (this.waiting.length) {
            const users = this.waiting.splice(0, LOOKUP_BATCH_MAX);
            readUsers(this.api, users)
                .then((found) => this.learn(found))
                .catch(() => {
                    // They are requested again when next shown.
                })
                .finally(() => {
                    for (const user of users) this.requested.delete(user);
                });
        }
    }

    // ── Presence ─────────────────────────────────────────────────────────────────────────────────

    /** Follows a person's presence while it is shown. Returns a function that stops this. */
    watch(user: UserId): () => void {
        this.watched.set(user, (this.watched.get(user) ?? 0) + 1);
        this.watchSoon();
        return () => {
            const views = (this.watched.get(user) ?? 1) - 1;
            if (views > 0) this.watched.set(user, views);
            else this.watched.delete(user);
        };
    }

    /** Requests `members` pushes for one room at a time. Returns a function that stops this. */
    watchList(room: RoomId): () => void {
        this.listed = room;
        this.watchSoon();
        return () => {
            if (this.listed !== room) return;
            this.listed = null;
            this.watchSoon();
        };
    }

    /** If there are too many people, the most recently added ones are kept. */
    watchSoon(): void {
        this.watchTimer ??= this.timers.set(() => {
            this.watchTimer = null;
            this.isWatchStale = this.isPaused;
            const users = [...this.watched.keys()].slice(-WATCHED_MAX);
            const { listed } = this;
            if (this.isPaused || (!listed && !users.length)) return;
            this.sendWatch(users, listed).catch(() => {
                // Watched again after the next connection.
            });
        }, WATCH_AFTER_MS);
    }

    /** Pauses or resumes following the member list. The server already withholds presence from hidden clients. */
    pause(isPaused: boolean): void {
        this.isPaused = isPaused;
        if (isPaused && this.listed) {
            this.isWatchStale = true;
            this.sendWatch([], null).catch(() => {});
        }
        if (!isPaused && this.isWatchStale) this.watchSoon();
    }

    /** Reads the current presence of any number of people, without following it. */
    async glance(users: readonly UserId[]): Promise<void> {
        for (let at = 0; at < users.length; at += WATCHED_MAX) {
            await this.sendWatch(users.slice(at, at + WATCHED_MAX), this.isPaused ? null : this.listed);
        }
        this.watchSoon();
    }

    /** Each `watch` replaces the previous one. */
    private async sendWatch(users: readonly UserId[], room: RoomId | null): Promise<void> {
        const connection = this.connection();
        if (!connection?.isReady) return;
        const whom = { users, ...(room ? { room } : {}) };
        this.present((await connection.request("watch", whom)).users);
    }

    present(users: readonly Presence[]): void {
        const me = this.state.me.get()?.id;
        for (const presence of users) {
            // A connected person who appears offline has chosen to be invisible.
            const isHidden = presence.user === me && presence.status === "offline";
            this.state.presence.set(presence.user, isHidden ? { ...presence, status: "invisible" } : presence);
        }
    }

    // ── Typing ───────────────────────────────────────────────────────────────────────────────────

    /** Tells others that this person is typing; at most one notice is sent every 3 s. */
    type(room: RoomId): void {
        const connection = this.connection();
        if (Math.abs(this.now() - this.typedAt) < TYPING_INTERVAL_MS || !connection?.isReady) return;
        this.typedAt = this.now();
        connection.request("typing", { room }).catch(() => {
            // The next key press sends it again.
        });
    }

    typing(room: RoomId, users: readonly UserId[]): void {
        const me = this.state.me.get()?.id;
        const others = users.filter((user) => user !== me);
        this.state.typing.set(room, others);
        this.timers.clear(this.typingEnds.get(room) ?? null);
        const end = () => {
            this.typingEnds.delete(room);
            this.state.typing.set(room, []);
        };
        this.typingEnds.set(room, this.timers.set(end, TYPING_MS));
    }

    /** Sending a message ends its author's typing notice. */
    hasSent(room: RoomId, user: UserId): void {
        const typing = this.state.typing.get(room);
        if (!typing?.includes(user)) return;
        const others = typing.filter((other) => other !== user);
        this.state.typing.set(room, others);
    }

    close(): void {
        this.timers.clear(this.watchTimer);
        this.watchTimer = null;
        for (const timer of this.typingEnds.values()) this.timers.clear(timer);
        this.typingEnds.clear();
        this.waiting.length = 0;
        this.requested.clear();
        this.fresh.clear();
    }
}
