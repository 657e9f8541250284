/**
 * The suggestion list for the word at the caret, and its keyboard handling.
 *
 * Invariants
 *  - the list always matches the current word, never an earlier prefix;
 *  - Enter and Tab do the same at any typing speed: if a pending response could change their effect, they wait for it,
 *    and keys typed meanwhile are replayed in order.
 */

import { createStore } from "@/lib/store.ts";
import { NAME_MIN } from "./names.ts";
import type { Suggested, Suggestion } from "./suggest.tsx";
import { type Trigger, triggerAt } from "./trigger.ts";
import type { Field } from "./use-writing.ts";

/** Debounces requests to the server. */
const DEBOUNCE_MS = 120;
/** After this time, a waiting key uses the local suggestions. */
const WAIT_MS_MAX = 5_000;
const MODIFIERS = ["Shift", "Control", "Alt", "AltGraph", "Meta", "CapsLock"];

export interface Offer {
    readonly trigger: Trigger;
    readonly items: readonly Suggestion[];
    /** The key of the item that was selected by arrows or pointer. It stays selected when more items come. */
    readonly picked?: string | undefined;
}

type Key = Pick<KeyboardEvent, "key" | "shiftKey">;

/** Whether the item is the word itself, typed in full. */
export const isWhole = ({ kind, query }: Trigger, item: Suggestion | undefined): boolean =>
    item?.words.trim().toLowerCase() === `${kind}${query}`.toLowerCase();

/** A word that is the only match leaves nothing to choose, and Enter sends. */
export const isOpen = (offer: Offer | null): offer is Offer =>
    !!offer?.items.length && !(offer.items.length === 1 && isWhole(offer.trigger, offer.items[0]));

export function activeOf({ items, picked }: Offer): number {
    const at = items.findIndex(({ key }) => key === picked);
    return Math.max(0, at);
}

export class Suggester {
    readonly offer = createStore<Offer | null>(null);
    /** Where the list was closed: the same word does not open it again. */
    private closedAt: number | null = null;
    /** The pending request for the current word. */
    private pending: { request(): void; cancel(): void } | null = null;
    /** A key that waits for the answer, and those pressed since. */
    private held: { keys: Key[]; ends: AbortController } | null = null;

    constructor(
        private readonly field: () => Field | null,
        private readonly suggest: (trigger: Trigger) => Suggested,
    ) {}

    /** To be called when the text or the caret may have changed. */
    look = (): void => {
        const caret = this.field()?.caret();
        const found = caret ? triggerAt(caret.text, caret.at) : null;
        if (found?.from !== this.closedAt) this.closedAt = null;
        const trigger = this.closedAt === null ? found : null;
        const before = this.offer.get()?.trigger;
        if (before?.from === trigger?.from && before?.query === trigger?.query && before?.kind === trigger?.kind)
            return;
        this.cancel();
        const { now = [], later } = trigger ? this.suggest(trigger) : {};
        this.offer.set(trigger && { trigger, items: now });
        if (later) this.askSoon(later, trigger?.kind === "@" ? DEBOUNCE_MS : 0);
    };

    close = (): void => {
        this.closedAt = this.offer.get()?.trigger.from ?? this.closedAt;
        this.cancel();
        this.offer.set(null);
    };

    /** The field lost the focus. Held keys still need their answer. */
    blur = (): void => {
        if (!this.held) this.close();
    };

    pick = (item: Suggestion | undefined): void => {
        const offer = this.offer.get();
        if (offer) this.offer.set({ ...offer, picked: item?.key });
    };

    choose = (item: Suggestion | undefined): void => {
        const [field, trigger] = [this.field(), this.offer.get()?.trigger];
        const caret = field?.caret();
        if (!trigger || !item || !caret) return;
        const end = trigger.from + trigger.query.length + 1;
        // Do not add a second space.
        const hasBlank = /^\s/.test(caret.text.slice(end));
        field?.replace(trigger.from, end, hasBlank ? item.words.trimEnd() : item.words);
        this.close();
    };

    /** Returns whether the key was handled. */
    takes(event: KeyboardEvent): boolean {
        const { key, shiftKey } = event;
        if (MODIFIERS.includes(key)) return false;
        const isChord = (event.ctrlKey || event.metaKey || event.altKey) && !event.getModifierState("AltGraph");
        const isChoice = key === "Enter" || key === "Tab";
        if (this.held && !isChord && (isChoice || [...key].length === 1)) {
            this.held.keys.push({ key, shiftKey });
            return true;
        }
        this.settle();
        this.look();
        const offer = this.offer.get();
        if (!offer || isChord || shiftKey) return false;
        if (isChoice && this.isUncertain(offer)) {
            this.hold({ key, shiftKey });
            return true;
        }
        if (!isOpen(offer)) return false;
        const step = { ArrowDown: 1, ArrowUp: -1 }[key];
        if (step) this.pick(offer.items.at((activeOf(offer) + step) % offer.items.length));
        else if (isChoice) this.choose(offer.items[activeOf(offer)]);
        else if (key === "Escape") this.close();
        else return false;
        return true;
    }

    /** Stops waiting, and applies the held keys to the current suggestions. */
    settle = (): void => {
        while (this.held) this.release();
    };

    /** The answer may bring the only match, or somebody whose whole name was typed. */
    private isUncertain({ trigger, items, picked }: Offer): boolean {
        if (!this.pending || picked || isWhole(trigger, items[0])) return false;
        return !items.length || trigger.query.length >= NAME_MIN;
    }

    private askSoon(later: NonNullable<Suggested["later"]>, ms: number): void {
        const abort = new AbortController();
        let isRequested = false;
        const request = async () => {
            if (isRequested || abort.signal.aborted) return;
            isRequested = true;
            const items = await later(abort.signal).catch(() => null);
            const offer = this.offer.get();
            if (abort.signal.aborted || !offer) return;
            this.pending = null;
            if (items) this.offer.set({ ...offer, items });
            this.release();
        };
        setTimeout(request, ms);
        this.pending = { request, cancel: () => abort.abort() };
    }

    private cancel(): void {
        this.pending?.cancel();
        this.pending = null;
    }

    private hold(key: Key): void {
        const ends = new AbortController();
        this.held = { keys: [key], ends };
        const timer = setTimeout(this.settle, WAIT_MS_MAX);
        ends.signal.addEventListener("abort", () => clearTimeout(timer));
        // These cannot be held back, and must not overtake the keys.
        for (const name of ["pointerdown", "compositionstart"]) {
            addEventListener(name, this.settle, { capture: true, signal: ends.signal });
        }
        this.pending?.request();
    }

    /** Replays the held keys. One of them may start another wait, which then holds the rest. */
    private release(): void {
        const { held } = this;
        if (!held) return;
        this.held = null;
        held.ends.abort();
        this.cancel();
        const field = this.field();
        if (field?.element !== document.activeElement) field?.focus();
        for (const key of held.keys) {
            const target = document.activeElement;
            const event = new KeyboardEvent("keydown", { ...key, bubbles: true, cancelable: true });
            if (!target?.dispatchEvent(event) || [...key.key].length > 1) continue;
            // Enter in the editor of a message passes the caret on to the room's field.
            if (target === field?.element) field.type(key.key);
            else document.execCommand("insertText", false, key.key);
        }
        if (!this.held) this.look();
    }
}
