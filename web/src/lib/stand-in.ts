/**
 * A plain field that holds the caret while the real one is on its way: a thread's, or the editor of a message.
 *
 * Without it, letters would act as shortcuts or go to the room's field, where Enter sends them to the wrong people. Being
 * a real textarea, it also takes pasted text, input methods and on-screen keyboards. It shows once it holds something.
 */

import css from "./stand-in.module.css";
import { createStore } from "./store.ts";

export interface StandIn {
    /** Names the field that it waits for. */
    place: string;
    readonly area: HTMLTextAreaElement;
    /** What had the focus before. */
    readonly opener: HTMLElement | null;
    /** The person has moved on, so the real field must not take the focus. */
    readonly isLeft: boolean;
    /** Called when it closes before the real field has come. */
    onDrop?: () => void;
    /** The texts that were ended with Enter, then the unfinished rest. */
    parts(): string[];
}

export const standIn = createStore<StandIn | null>(null);

/** Enter sends, except with Shift, within an input method, and on touch screens, which have a button for it. */
export const isSendKey = ({ key, shiftKey, isComposing }: KeyboardEvent): boolean =>
    key === "Enter" && !shiftKey && !isComposing && !matchMedia("(hover: none) and (pointer: coarse)").matches;

/** Marks where Enter was pressed; invisible, and followed by a line break. */
const END = "\u2063";

export function openStandIn(place: string, label: string): StandIn {
    const before = standIn.get();
    if (before?.place === place) {
        before.area.focus();
        return before;
    }
    const opener = document.activeElement as HTMLElement | null;
    dropStandIn();
    const area = document.createElement("textarea");
    const made: StandIn = {
        place,
        area,
        opener,
        get isLeft() {
            return document.activeElement !== area && document.activeElement !== document.body;
        },
        parts: () => area.value.split(`${END}\n`).map((part) => part.replaceAll(END, "")),
    };
    area.className = css.standIn ?? "";
    area.placeholder = label;
    area.onkeydown = (event) => {
        if (event.key === "Escape") {
            dropStandIn();
            opener?.focus();
        } else if (isSendKey(event)) area.value += `${END}\n`;
        else return;
        event.preventDefault();
    };
    document.body.append(area);
    area.focus({ preventScroll: true });
    standIn.set(made);
    return made;
}

/** Closes the stand-in if it waits for `place`, and hands it over. */
export function takeStandIn(place: string | undefined): StandIn | null {
    const taken = standIn.get();
    if (!taken || taken.place !== place) return null;
    standIn.set(null);
    taken.area.remove();
    return taken;
}

/** The awaited field will not come. */
export const dropStandIn = (place = standIn.get()?.place): void => takeStandIn(place)?.onDrop?.();
