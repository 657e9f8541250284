/** A fake room log, and the history pages that a server would return for it. */

import { applyEvent, messageOf } from "../src/message.ts";
import type { EventData, EventType, History, Message, RoomEvent, Seq } from "../src/types.ts";

/** Seeded pseudo-random numbers less than `below` (mulberry32). */
export function random(seed: number): (below: number) => number {
    let state = seed + 0x6d2b79f5;
    return (below) => {
        state = (state + 0x6d2b79f5) | 0;
        let mixed = Math.imul(state ^ (state >>> 15), 1 | state);
        mixed = (mixed + Math.imul(mixed ^ (mixed >>> 7), 61 | mixed)) ^ mixed;
        return Math.floor((((mixed ^ (mixed >>> 14)) >>> 0) / 2 ** 32) * below);
    };
}

export class Log {
    readonly events: RoomEvent[] = [];
    private seq = 0;

    add<T extends EventType>(by: string, type: T, data: EventData[T], key?: string, keep = true): RoomEvent {
        const ts = new Date(1_780_000_000_000 + ++this.seq * 60_000).toISOString();
        const event = {
            ev: "room",
            room: "r",
            seq: this.seq,
            ts,
            type,
            by,
            data,
            ...(key ? { key } : {}),
        } as RoomEvent;
        if (keep) this.events.push(event);
        return event;
    }

    say(text: string, by = "them", key?: string, keep = true): RoomEvent {
        const mentions = { users: [], roles: [], everyone: false };
        return this.add(by, "message.created", { text, files: [], mentions }, key ?? `key ${this.seq}`, keep);
    }

    /** Appends a random event. */
    grow(pick: (below: number) => number): RoomEvent {
        const messages = this.messages().filter((message) => !message.deleted);
        const target = messages[pick(messages.length)];
        const by = ["me", "them", "others"][pick(3)] as string;
        if (!target || pick(2)) return this.say(`message ${this.seq}`, by);
        const mine = target.reactions.find(({ me }) => me);
        switch (pick(5)) {
            case 0:
                return this.add(target.by, "message.edited", {
                    target: target.seq,
                    text: `edited ${this.seq}`,
                    mentions: target.mentions,
                });
            case 1:
                return this.add(by, "message.deleted", { target: target.seq });
            case 2:
                return this.add(by, target.pinned ? "message.unpinned" : "message.pinned", { target: target.seq });
            case 3:
                if (mine) return this.add("me", "reaction.removed", { target: target.seq, emoji: mine.emoji });
                return this.add("me", "reaction.added", { target: target.seq, emoji: "👍" });
            default:
                return this.add(`somebody ${this.seq}`, "reaction.added", { target: target.seq, emoji: "🎉" });
        }
    }

    /** All messages as they are now. */
    messages(): Message[] {
        const messages = new Map<Seq, Message>();
        for (const event of this.events) {
            if (event.type === "message.created") messages.set(event.seq, messageOf(event));
            const target = "target" in event.data ? messages.get(event.data.target) : undefined;
            if (target) messages.set(target.seq, applyEvent(target, event, "me"));
        }
        return [...messages.values()];
    }

    page({ before, after, around }: { before?: Seq; after?: Seq; around?: Seq } = {}, limit = 50): History {
        const all = this.messages();
        let from = Math.max(0, all.length - limit);
        const placeOf = (seq: Seq) => {
            const place = all.findIndex((message) => message.seq >= seq);
            return place < 0 ? all.length : place;
        };
        let to = all.length;
        if (before !== undefined) {
            to = placeOf(before);
            from = Math.max(0, to - limit);
        } else if (after !== undefined || around !== undefined) {
            from = after !== undefined ? placeOf(after + 1) : Math.max(0, placeOf(around ?? 0) - limit / 2);
            to = Math.min(all.length, from + limit);
        }
        const messages = all.slice(from, to);
        return { users: [], messages, more_before: from > 0, more_after: to < all.length, head: this.events.length };
    }
}
