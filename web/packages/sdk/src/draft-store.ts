/**
 * What `DraftSync` keeps on the device. A room's base and conflict are stored as drafts whose keys have a slash, so they
 * are written, restored, shared between tabs and forgotten together with the text that they describe.
 */

import type { Readable } from "./cell.ts";
import type { Client } from "./client.ts";
import type { DraftBase } from "./draft-merge.ts";
import type { RoomId } from "./types.ts";

/** Four messages of the default length. Beyond it, the oldest of a room's conflicting text is dropped. */
const CONFLICT_CHARS_MAX = 32_000;

export class DraftStore {
    /** Set while this store changes a draft, to tell that from an edit. */
    isWriting = false;

    constructor(private readonly client: Client) {}

    /** The rooms that may have a draft or a base. */
    rooms(): RoomId[] {
        return [...this.client.state.drafts.keys()].map((key) => key.replace(/\/.*/, ""));
    }

    /** A draft of only white space counts as none. */
    text(room: RoomId): string {
        const text = this.client.state.drafts.get(room) ?? "";
        return text.trim() && text;
    }

    base(room: RoomId): DraftBase {
        try {
            const { restoredAt, ...base } = JSON.parse(this.text(`${room}/base`) || "{}");
            // A server that was restored from a backup no longer has what it confirmed.
            if (restoredAt === (this.client.state.restoredAt ?? "")) return base;
        } catch {
            // Without a base the draft counts as unsaved, which loses nothing.
        }
        return { text: "" };
    }

    setBase(room: RoomId, base: DraftBase): void {
        const { restoredAt = "" } = this.client.state;
        const isNeeded = base.text || base.unconfirmed?.length || base.isRefused;
        this.set(`${room}/base`, isNeeded ? JSON.stringify({ ...base, restoredAt }) : "");
    }

    isUnsaved(room: RoomId): boolean {
        const { text, unconfirmed, isRefused } = this.base(room);
        return !isRefused && (text !== this.text(room) || !!unconfirmed?.length);
    }

    conflict(room: RoomId): Readable<string> {
        return this.client.drafts.of(`${room}/conflict`);
    }

    addConflict(room: RoomId, text: string): void {
        const before = this.conflict(room).get();
        if (before.includes(text)) return;
        this.set(`${room}/conflict`, text.includes(before) ? text : `${before}\n${text}`.slice(-CONFLICT_CHARS_MAX));
    }

    removeConflict(room: RoomId): void {
        this.set(`${room}/conflict`, "");
    }

    set(key: string, text: string): void {
        if (text === (this.client.state.drafts.get(key) ?? "")) return;
        this.isWriting = true;
        this.client.drafts.set(key, text);
        this.isWriting = false;
        // Save now: other tabs must learn of a write before its push reaches them.
        this.client.save();
    }
}
