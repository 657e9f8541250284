/**
 * The cached last messages of recently opened rooms.
 *
 * The server pushes edits and deletions only for live rooms. To keep removed text off the device, `sweep` compares the
 * copies of all other rooms, stored or in memory, with the server's heads.
 *
 * Failure: a stale copy that cannot be reloaded is removed.
 */

import type { Api } from "./api.ts";
import { PLAIN } from "./message.ts";
import { asRefusal } from "./refusal.ts";
import type { State } from "./state.ts";
import type { TimelineMessage } from "./timeline.ts";
import type { Timelines } from "./timelines.ts";
import type { History, Room, RoomId, Seq } from "./types.ts";

const MESSAGES_KEPT = 60;
const ROOMS_KEPT = 30;

interface CachedRoom {
    messages: TimelineMessage[];
    applied: Seq;
    moreBefore: boolean;
    /** Missing in the copies of earlier releases, which may hold reactions that never arrived. */
    restoredAt?: string;
}

/** The account's part of the storage. Only `read` fails. */
export interface AccountStorage {
    read(name: string): Promise<unknown>;
    list(prefix: string): Promise<[rest: string, value: unknown][]>;
    write(name: string, value: unknown): Promise<boolean>;
}

export interface CachedRoomsOptions {
    state: State;
    api: Api;
    timelines: Timelines;
}

export class CachedRooms {
    /** The newest first. */
    recent: RoomId[] = [];

    constructor(
        private readonly storage: AccountStorage,
        private readonly options: CachedRoomsOptions,
    ) {}

    /** Shows a room's cached messages, unless newer ones have loaded. */
    async restore(room: RoomId): Promise<void> {
        const { state, timelines } = this.options;
        const kept = (await this.storage.read(`room/${room}`).catch(() => undefined)) as CachedRoom | undefined;
        if (kept?.restoredAt === undefined || !state.accepts(kept.restoredAt)) return;
        const { messages, applied, moreBefore } = kept;
        timelines.apply(room, { type: "kept", messages, applied, moreBefore });
    }

    save(room: RoomId): void {
        const shown = this.options.state.timelines.get(room);
        const line = shown?.confirmed ?? shown;
        if (!line?.loaded) return;
        if (line.moreAfter || line.stale) {
            // The end of the room is not in memory, so the copy cannot be corrected.
            const removesText = line.recent.some(({ type }) => /^messages?\.(edited|deleted|purged)$/.test(type));
            if (removesText || line.stale) this.remove(room);
            return;
        }
        const messages = line.messages.slice(-MESSAGES_KEPT);
        const moreBefore = line.moreBefore || messages.length < line.messages.length;
        this.write(room, { messages, applied: line.applied, moreBefore });
        if (this.recent[0] === room) return;
        this.recent = [room, ...this.recent.filter((other) => other !== room)];
        for (const old of this.recent.splice(ROOMS_KEPT)) this.remove(old);
        void this.storage.write("recent", this.recent);
    }

    /** Brings all copies up to date, one room at a time, for as long as `shouldContinue`. */
    async sweep(shouldContinue: () => boolean): Promise<void> {
        const { state, timelines } = this.options;
        const stored = new Map((await this.storage.list("room/")) as [RoomId, CachedRoom][]);
        // Tabs overwrite each other's `recent`, which leaves copies that no list names.
        const unlisted = [...stored.keys()].filter((room) => !this.recent.includes(room));
        for (const [room, kept] of stored) {
            const isSurplus = unlisted.indexOf(room) >= ROOMS_KEPT;
            if (!shouldContinue() || (kept.restoredAt === state.restoredAt && !isSurplus)) continue;
            this.remove(room);
            stored.delete(room);
        }
        const inMemory = [...state.timelines.keys()].filter((room) => timelines.get(room).loaded);
        for (const room of new Set([...stored.keys(), ...inMemory])) {
            if (!shouldContinue()) return;
            await this.refresh(room, stored.get(room), shouldContinue).catch((error) => {
                if (shouldContinue() && !asRefusal(error).retryable) this.drop(room);
            });
        }
    }

    private async refresh(room: RoomId, kept: CachedRoom | undefined, shouldContinue: () => boolean): Promise<void> {
        const { state, api, timelines } = this.options;
        const isLive = timelines.isLive(room);
        const line = timelines.get(room);
        // A room that is followed live is saved whenever its end is in memory.
        if (isLive && !line.moreAfter) return;
        const fetched = isLive ? null : await api.call<Room>("GET", `/v1/rooms/${room}`);
        const head = fetched?.head ?? line.applied;
        if (!shouldContinue()) return;
        if (!timelines.isLive(room) && line.loaded && head !== line.applied) await timelines.catchUp(room, head);
        const now = timelines.get(room);
        if (!kept || kept.applied === head || !shouldContinue()) return;
        if (now.loaded && !now.moreAfter && now.applied >= head) return this.save(room);
        this.remove(room);
        const { restoredAt } = state;
        const page = await api.call<History>("GET", `/v1/rooms/${room}/messages?limit=${MESSAGES_KEPT}`);
        if (!shouldContinue() || restoredAt !== state.restoredAt) return;
        const messages = page.messages.map((message) => ({ ...PLAIN, ...message, asOf: page.head }));
        this.write(room, { messages, applied: page.head, moreBefore: page.more_before });
    }

    /** Removes a room that was deleted or is no longer readable. */
    private drop(room: RoomId): void {
        this.remove(room);
        if (!this.options.timelines.isLive(room)) this.options.timelines.apply(room, { type: "reset" });
    }

    private write(room: RoomId, kept: CachedRoom): void {
        void this.storage.write(`room/${room}`, { ...kept, restoredAt: this.options.state.restoredAt ?? "" });
    }

    private remove(room: RoomId): void {
        void this.storage.write(`room/${room}`, undefined);
    }
}
