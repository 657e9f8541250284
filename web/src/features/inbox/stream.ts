/**
 * The inbox's stream of unread rooms, and the reader's position in it. No DOM.
 *
 * Invariants
 *  - every command takes effect at once, so a quick series of keys acts on successive rooms;
 *  - rooms keep their order, and one that turns unread joins at the end.
 */

import type { RoomId, Seq } from "@hubbub/sdk";
import { createStore } from "@/lib/store.ts";

/** Steps that can be undone; older ones are forgotten. */
const UNDO_MAX = 100;

export interface Unread {
    readonly room: RoomId;
    /** The last seq that was read when the room joined the stream. */
    readonly after: Seq;
}

export interface Item extends Unread {
    /** Changes each time a room is added to the stream. */
    readonly key: number;
}

interface Step {
    readonly items: readonly Item[];
    readonly index: number;
}

export interface StreamState {
    readonly items: readonly Item[];
    /** What the keys act on; null past the last item. */
    readonly current: Item | null;
    /** The item whose composer is open. It stays even if the reply marks its room as read. */
    readonly replying: Item | null;
    readonly steps: readonly Step[];
    /** A new object whenever the position has moved and the view must follow. */
    readonly move: { readonly keepsScroll: boolean };
}

export interface Marker {
    /** `seen` is the last seq that the item has drawn, if it has loaded. */
    read(item: Item, seen: Seq | undefined): void;
    unread(item: Item): void;
}

export class Stream {
    readonly state = createStore<StreamState>({
        items: [],
        current: null,
        replying: null,
        steps: [],
        move: { keepsScroll: false },
    });
    readonly seen = new WeakMap<Item, Seq>();
    private lastKey = 0;

    constructor(private readonly marker: Marker) {}

    /** Adds the rooms that have turned unread, and removes those that were read elsewhere. */
    update(unread: readonly Unread[]): void {
        const { items, current, replying } = this.state.get();
        const unreadIds = new Set(unread.map(({ room }) => room));
        const known = new Set(items.map(({ room }) => room));
        const stays = (item: Item) => unreadIds.has(item.room) || item === replying;
        const added = unread.filter(({ room }) => !known.has(room)).map((one) => ({ ...one, key: ++this.lastKey }));
        if (!added.length && items.every(stays)) return;
        const next = (current && items.slice(items.indexOf(current)).find(stays)) ?? added[0] ?? null;
        this.change({ items: [...items.filter(stays), ...added], current: next });
        if (next !== current) this.change({ move: { keepsScroll: true } });
    }

    /** Follows the reader's pointer, focus or scrolling. */
    select(item: Item | null): void {
        const { items, current } = this.state.get();
        if (item !== current && (!item || items.includes(item))) this.change({ current: item });
    }

    goTo(index: number): void {
        const current = this.state.get().items[Math.max(0, index)] ?? null;
        this.change({ current, replying: null, move: { keepsScroll: false } });
    }

    skip(by: 1 | -1): void {
        const { items, current } = this.state.get();
        this.goTo((current ? items.indexOf(current) : items.length) + by);
    }

    reply(item: Item): void {
        this.change({ current: item, replying: item });
    }

    /** With `keepsScroll`, the next item moves into the place of this one, and so under the pointer. */
    markRead(item = this.state.get().current, keepsScroll = false): void {
        const index = item ? this.state.get().items.indexOf(item) : -1;
        if (index >= 0) this.remove(index, 1, keepsScroll);
    }

    markAllRead(): void {
        const { length } = this.state.get().items;
        if (length) this.remove(0, length, false);
    }

    undo(): void {
        const { items, steps } = this.state.get();
        const step = steps.at(-1);
        if (!step) return;
        for (const item of step.items) this.marker.unread(item);
        // A room may have joined again with newer messages, which the restored item shows too.
        const others = items.filter(({ room }) => !step.items.some((item) => item.room === room));
        this.change({ items: others.toSpliced(step.index, 0, ...step.items), steps: steps.slice(0, -1) });
        this.goTo(Math.min(step.index, others.length));
    }

    private remove(index: number, count: number, keepsScroll: boolean): void {
        const { items, steps } = this.state.get();
        const step = { items: items.slice(index, index + count), index };
        for (const item of step.items) this.marker.read(item, this.seen.get(item));
        this.change({
            items: items.toSpliced(index, count),
            current: items[index + count] ?? null,
            replying: null,
            steps: [...steps, step].slice(-UNDO_MAX),
            move: { keepsScroll },
        });
    }

    private change(part: Partial<StreamState>): void {
        this.state.set({ ...this.state.get(), ...part });
    }
}
