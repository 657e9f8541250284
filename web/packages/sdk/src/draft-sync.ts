/**
 * Keeps `client.drafts` the same on all of a person's devices. Drafts whose key has a slash stay on the device.
 *
 * Invariants
 *  - a connection reads the server's drafts before it writes any;
 *  - a room has one write under way at most, so a removal never overtakes the text that it removes;
 *  - pushes that arrive during a read or a write are applied after it, unless they are older.
 *
 * Failure: a draft that cannot be saved stays on the device. It is tried again a few times, and with each connection.
 */

import { listDrafts, saveDraft } from "./api/personal.ts";
import type { Readable } from "./cell.ts";
import type { Client } from "./client.ts";
import { mergeDraft, type RemoteDraft } from "./draft-merge.ts";
import { DraftStore } from "./draft-store.ts";
import { asRefusal } from "./refusal.ts";
import { plainTimers, type Timer, type Timers } from "./timers.ts";
import type { Draft, RoomId } from "./types.ts";

/** A message that is typed without a pause of this length, and then sent, costs no request. */
const IDLE_MS = 5_000;
/** The delay doubles from 10 s: five minutes in all. */
const RETRIES_MAX = 5;
/** Unanswered writes and waiting pushes that are remembered for a room. Older ones are dropped. */
const REMEMBERED_MAX = 8;

export interface DraftSyncOptions {
    timers?: Timers;
    /** If `sync` has not brought the drafts, reading them waits for its result or for the first write. */
    defer?: () => Promise<unknown>;
}

/** The sync state of one room's draft. */
interface Progress {
    timer?: Timer;
    write?: Promise<void> | undefined;
    /** This tab is responsible for saving the draft. Other tabs only show it. */
    isOwn?: boolean;
    failures: number;
    /** The text of a write that timed out, and may yet be carried out after later ones. */
    stray?: string | undefined;
    /** The time of the newest version that was applied. */
    at: number;
    pushes: RemoteDraft[];
}

const remoteOf = ({ text, updated_at }: Draft): RemoteDraft => ({ text, at: Date.parse(updated_at) });

export class DraftSync {
    private readonly store: DraftStore;
    private readonly timers: Timers;
    private readonly rooms = new Map<RoomId, Progress>();
    /** Null without a connection. */
    private session: { since: number; read?: Promise<void> | undefined; isRead?: boolean } | null = null;
    /** A write has outlasted its connection, so the drafts of the next `sync` may be older than it. */
    private hasLateWrite = false;

    constructor(
        private readonly client: Client,
        private readonly options: DraftSyncOptions = {},
    ) {
        this.store = new DraftStore(client);
        this.timers = options.timers ?? plainTimers;
    }

    /** Starts synchronising. Returns a function that stops it. */
    follow(): () => void {
        const { connection, me } = this.client.state;
        const stops = [
            connection.subscribe(() => this.connectionChanged()),
            me.subscribe(() => me.get() || this.reset()),
            this.client.on("draft", (key) => this.edited(key)),
            this.client.on("push", (push) => push.ev === "draft" && this.receive(push)),
        ];
        this.connectionChanged();
        return () => {
            for (const stop of stops) stop();
            this.reset();
        };
    }

    /** Saves a room's draft now, or all drafts. To be called when the person leaves the room or the page. */
    flush(room?: RoomId): void {
        for (const id of room ? [room] : this.rooms.keys()) void this.save(id);
    }

    /** Another device's text that conflicted with the local draft; empty if there is none. */
    conflict(room: RoomId): Readable<string> {
        return this.store.conflict(room);
    }

    /** Appends the conflicting text to the room's draft, or discards it. */
    resolve(room: RoomId, how: "append" | "discard"): void {
        const texts = [this.store.text(room), this.conflict(room).get()];
        if (how === "append") this.client.drafts.set(room, texts.filter(Boolean).join("\n"));
        this.store.removeConflict(room);
    }

    private reset(): void {
        for (const { timer } of this.rooms.values()) this.timers.clear(timer ?? null);
        this.rooms.clear();
        this.session = null;
    }

    private progress(room: RoomId): Progress {
        const progress = this.rooms.get(room) ?? { failures: 0, at: 0, pushes: [] };
        this.rooms.set(room, progress);
        return progress;
    }

    // ── From the server ──────────────────────────────────────────────────────────────────────────

    private connectionChanged(): void {
        const { connection, preferences } = this.client.state;
        const { phase, since } = connection.get();
        if (phase === "ready" && since === this.session?.since) return;
        this.session = phase === "ready" ? { since } : null;
        if (!this.session) return;
        const turn = preferences.get()?.drafts ? undefined : this.options.defer?.();
        void Promise.resolve(turn).then(() => this.read());
    }

    /** Reads the server's drafts, once for each connection. After a failure, the next write or push tries again. */
    private async read(): Promise<void> {
        const session = this.session;
        if (!session) return;
        session.read ??= this.list().then(
            (drafts) => {
                if (session !== this.session) return;
                session.isRead = true;
                this.mergeAll(new Map(drafts.map((draft) => [draft.room, remoteOf(draft)])));
            },
            () => {
                session.read = undefined;
            },
        );
        await session.read;
    }

    private async list(): Promise<Draft[]> {
        await Promise.all([this.client.loaded, ...[...this.rooms.values()].map(({ write }) => write)]);
        // The list already includes these pushes.
        for (const progress of this.rooms.values()) progress.pushes = [];
        const synced = this.hasLateWrite ? null : this.client.state.preferences.get()?.drafts;
        // A write that was not answered and left no draft has either failed or been followed by a removal.
        const isInDoubt = (room: RoomId) =>
            this.store.base(room).writtenAt && this.store.text(room) && !synced?.some((draft) => draft.room === room);
        const withRemoved = this.store.rooms().some(isInDoubt);
        const drafts = synced && !withRemoved ? synced : await listDrafts(this.client.api, { withRemoved });
        this.hasLateWrite = false;
        return drafts;
    }

    private mergeAll(drafts: ReadonlyMap<RoomId, RemoteDraft>): void {
        for (const room of new Set([...drafts.keys(), ...this.store.rooms(), ...this.rooms.keys()])) {
            Object.assign(this.progress(room), { isOwn: true, failures: 0 });
            this.merge(room, drafts.get(room) ?? { text: "", at: 0 });
            this.catchUp(room);
        }
    }

    private receive(draft: Draft): void {
        const progress = this.progress(draft.room);
        progress.pushes = [...progress.pushes, remoteOf(draft)].slice(-REMEMBERED_MAX);
        if (!this.session?.isRead) void this.read();
        else if (!progress.write) this.catchUp(draft.room);
    }

    /** Applies queued pushes, and schedules a write if the server is still behind. */
    private catchUp(room: RoomId): void {
        const progress = this.progress(room);
        for (const remote of progress.pushes.splice(0)) if (remote.at > progress.at) this.merge(room, remote);
        progress.isOwn &&= this.store.isUnsaved(room);
        if (progress.isOwn) this.schedule(room);
    }

    private merge(room: RoomId, remote: RemoteDraft): void {
        const [progress, base] = [this.progress(room), this.store.base(room)];
        const isStray = remote.text === progress.stray;
        if (isStray) Object.assign(progress, { stray: undefined, isOwn: true });
        const merge = isStray ? "keep" : mergeDraft(this.store.text(room), base, remote, this.client.serverNow());
        if (merge === "take") this.store.set(room, remote.text);
        if (merge === "conflict") this.store.addConflict(room, remote.text);
        if (remote.text !== base.text || !base.isRefused) this.store.setBase(room, { text: remote.text });
        progress.at = remote.at;
    }

    // ── To the server ────────────────────────────────────────────────────────────────────────────

    private edited(room: string): void {
        if (this.store.isWriting || room.includes("/")) return;
        const { isRefused: _, ...base } = this.store.base(room);
        this.store.setBase(room, { ...base, clearedAt: this.store.text(room) ? undefined : this.client.serverNow() });
        Object.assign(this.progress(room), { isOwn: true, failures: 0 });
        this.schedule(room);
    }

    private schedule(room: RoomId): void {
        const progress = this.progress(room);
        const { timer = null, failures } = progress;
        this.timers.clear(timer);
        if (failures > RETRIES_MAX) return;
        // A draft that was sent must vanish from other devices at once.
        if (!failures && !this.store.text(room)) void this.save(room);
        else progress.timer = this.timers.set(() => void this.save(room), IDLE_MS * 2 ** failures);
    }

    private async save(room: RoomId): Promise<void> {
        const progress = this.progress(room);
        const isDue = () => this.session && progress.isOwn && !progress.write && this.store.isUnsaved(room);
        if (progress.write) await progress.write;
        if (isDue() && !this.session?.isRead) await this.read();
        if (!isDue()) return;
        if (!this.session?.isRead) {
            progress.failures++;
            return this.schedule(room);
        }
        const [text, session] = [this.store.text(room), this.session];
        if ([...text].length > this.client.state.connection.get().limits.text_chars) return;
        progress.write = this.write(room, text).then(() => {
            progress.write = undefined;
            if (session === this.session) this.catchUp(room);
            else this.hasLateWrite = true;
        });
    }

    private async write(room: RoomId, text: string): Promise<void> {
        const [progress, base, user] = [this.progress(room), this.store.base(room), this.client.state.me.get()?.id];
        const isSignedIn = () => user === this.client.state.me.get()?.id;
        const unconfirmed = [...new Set(base.unconfirmed).add(text)].slice(-REMEMBERED_MAX);
        const isDoubtful = base.unconfirmed || globalThis.navigator?.onLine === false;
        this.store.setBase(room, { ...base, unconfirmed, writtenAt: isDoubtful ? undefined : this.client.serverNow() });
        try {
            const { at } = remoteOf(await saveDraft(this.client.api, room, text, { keepalive: true }));
            if (!isSignedIn()) return;
            // Another device may have written just before this one.
            const replaced = progress.pushes.findLast((push) => push.at > progress.at && push.at < at);
            if (replaced && mergeDraft(text, base, replaced, at) !== "keep")
                this.store.addConflict(room, replaced.text);
            this.store.setBase(room, { text });
            Object.assign(progress, { at, failures: 0 });
        } catch (error) {
            if (!isSignedIn()) return;
            const { retryable, status } = asRefusal(error);
            const isRefused = !retryable && status !== 401 && status < 500 && text === this.store.text(room);
            this.store.setBase(room, { ...this.store.base(room), writtenAt: undefined, isRefused });
            if (retryable && text) progress.stray = text;
            progress.failures++;
        }
    }
}
